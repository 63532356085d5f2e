namespace MeshNet.Messages;

/// <summary>A container's replicated labels. They stay encoded, because endpoint records are decoded often and only the Docker API reads labels.</summary>
public readonly struct ContainerLabels : IEquatable<ContainerLabels>
{
    /// <summary>A host adds this label for a container with IPv6 turned off, which then has no AAAA record.</summary>
    public const string Ipv6Off = "meshnet.ipv6-off";

    /// <summary>
    /// A host adds this label, with the value <c>PROJECT/SERVICE</c>, for a Compose container that can write to a
    /// volume on that host's disk.
    /// </summary>
    public const string LocalData = "meshnet.local-data";

    public const string ComposeProject = "com.docker.compose.project";

    public const string ComposeService = "com.docker.compose.service";

    /// <summary>A host copies this label, with commas between its names.</summary>
    public const string Joins = "meshnet.service";

    /// <summary>
    /// A host adds this label with the name of a container's Compose service, unless <see cref="Joins"/> has it too.
    /// That name then does not join the container with those of other projects.
    /// </summary>
    public const string ProjectOnly = "meshnet.project-only";

    /// <summary>
    /// A host adds this label for a container with an egress list. It has the entries that concern the network's own
    /// addresses, and the hosts that expose the network enforce them.
    /// </summary>
    public const string EgressToHosts = "meshnet.egress-to-hosts";

    /// <summary>A host adds this label with its ports that lead to a container, as "8080/tcp,53/udp".</summary>
    public const string Published = "meshnet.published";

    /// <summary>A host adds this label with the <see cref="PublishedRange"/>s of those ports.</summary>
    public const string Mappings = "meshnet.mappings";

    /// <summary>
    /// A host adds this label, with the wrong key, for a container that a misspelt policy has closed.
    /// </summary>
    public const string MisspeltAllow = "meshnet.misspelt-allow";

    private readonly byte[]? _encoded;

    private ContainerLabels(byte[] encoded) => _encoded = encoded;

    public bool IsEmpty => _encoded is null;

    public static ContainerLabels Of(ImmutableSortedDictionary<string, string> labels)
    {
        if (labels.IsEmpty)
        {
            return default;
        }

        WireWriter writer = new();
        writer.Map(labels);
        return new(writer.ToArray());
    }

    public ImmutableSortedDictionary<string, string> Decode() =>
        _encoded is null ? ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal) : new WireReader(_encoded).Map();

    public ContainerLabels With(string key, string value) => Of(Decode().SetItem(key, value));

    /// <returns>Null if there is no such label.</returns>
    public string? Find(string asciiKey) => Has(asciiKey) ? Decode()[asciiKey] : null;

    /// <param name="list">Null removes <see cref="EgressToHosts"/>.</param>
    public ContainerLabels WithEgress(string? list) =>
        list is null ? Of(Decode().Remove(EgressToHosts)) : With(EgressToHosts, list);

    /// <summary>Decodes nothing, as DNS asks this of every replica.</summary>
    public bool Has(string asciiKey)
    {
        WireReader map = new(_encoded);
        for (int left = map.AtEnd ? 0 : map.Count(2); left > 0; left--)
        {
            if (System.Text.Ascii.Equals(map.Bytes(), asciiKey))
            {
                return true;
            }

            map.Bytes();
        }

        return false;
    }

    internal void Write(WireWriter writer) => writer.Bytes(_encoded);

    /// <summary>Checks the encoding, so that <see cref="Decode"/> cannot fail.</summary>
    internal static ContainerLabels Read(ref WireReader reader)
    {
        ReadOnlySpan<byte> encoded = reader.Bytes();
        WireReader map = new(encoded);
        int count = map.AtEnd ? 0 : map.Count(2);
        for (int text = 0; text < 2 * count; text++)
        {
            map.Bytes();
        }

        return count == 0 ? default : new(encoded.ToArray());
    }

    public bool Equals(ContainerLabels other) => _encoded.AsSpan().SequenceEqual(other._encoded);

    public override bool Equals(object? obj) => obj is ContainerLabels other && Equals(other);

    public override int GetHashCode() => _encoded?.Length ?? 0;

    public static bool operator ==(ContainerLabels left, ContainerLabels right) => left.Equals(right);

    public static bool operator !=(ContainerLabels left, ContainerLabels right) => !left.Equals(right);
}
