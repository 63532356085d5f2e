namespace MeshNet.Protocol.Containers;

/// <summary>Parses one container's labels, with an error for each invalid one.</summary>
public sealed class LabelReader(string networkMode, ImmutableSortedDictionary<string, string> labels)
{
    /// <limit of="Containers" beyond="a problem in status">Networks in <c>meshnet.network</c></limit>
    private const int NetworksMax = 16;

    /// <limit of="Containers" beyond="a problem in status">Aliases in <c>meshnet.alias</c></limit>
    private const int AliasesMax = 64;

    /// <limit of="Containers" beyond="a problem in status">Ports in <c>meshnet.publish</c></limit>
    private const int PortsMax = 64;

    private const string HostMode = "host";
    private const string ContainerMode = "container:";

    private readonly List<string> _problems = [];
    private string _error = "";

    public LabelRequest Read()
    {
        ImmutableArray<string> networks = [.. labels.Items(EngineNames.NetworkLabel).Distinct(NameComparer.Instance)];
        ImmutableArray<string> aliases =
        [
            .. labels.Items(EngineNames.AliasLabel), .. labels.Items(EngineNames.AliasesLabel), .. labels.Services(),
        ];
        ResolveNameConflicts();
        ResolveNetworkConflicts(networks);
        if (aliases.Length > AliasesMax)
        {
            Fail($"the label {EngineNames.AliasLabel} has {aliases.Length} names: use at most {AliasesMax}");
        }

        ImmutableArray<IPAddress> addresses = [.. Addresses()];
        ImmutableArray<MacAddress> macs = [.. Macs()];
        if (addresses.Length > networks.Length || macs.Length > networks.Length)
        {
            Fail($"the labels {EngineNames.AddressLabel} and {EngineNames.MacLabel} have at most one entry for each network");
        }

        return new(networks, addresses, macs, aliases, [.. Ports()], _error, [.. _problems]);
    }

    private void ResolveNameConflicts()
    {
        foreach (string label in labels.Keys.Where(label => LabelNames.IsOurs(label) && !LabelNames.IsKnown(label)))
        {
            _problems.Add(
                $"the label {label} is not known and does nothing: did you mean {LabelNames.Nearest(label)}?");
        }
    }

    private void ResolveNetworkConflicts(ImmutableArray<string> networks)
    {
        if (!labels.ContainsKey(EngineNames.NetworkLabel))
        {
            string given = string.Join(", ", labels.Keys.Where(LabelNames.IsForJoining));
            Fail(_problems.Count > 0
                ? string.Join("; ", _problems)
                : $"the label {given} does nothing without {EngineNames.NetworkLabel}, which names the network");
        }
        else if (networks.IsEmpty)
        {
            Fail($"the label {EngineNames.NetworkLabel} is empty: set it to the name of a network");
        }
        else if (networks.Length > NetworksMax)
        {
            Fail($"the label {EngineNames.NetworkLabel} has {networks.Length} networks: use at most {NetworksMax}");
        }
        else if (networkMode == HostMode || networkMode.StartsWith(ContainerMode, StringComparison.Ordinal))
        {
            Fail($"it has the label {EngineNames.NetworkLabel} but the network mode {networkMode}, so it has no network namespace of its own: "
                + "use --network none or a network");
        }
    }

    private IEnumerable<IPAddress> Addresses()
    {
        foreach (string text in labels.Items(EngineNames.AddressLabel))
        {
            if (AddressText.Address(text) is { IsIPv6LinkLocal: false } parsed)
            {
                yield return parsed;
            }
            else
            {
                Fail($"the label {EngineNames.AddressLabel} is '{text}', which is not an address that a container can have{AddressText.Hint(text)}");
            }
        }
    }

    private IEnumerable<MacAddress> Macs()
    {
        foreach (string text in labels.Items(EngineNames.MacLabel))
        {
            if (MacAddress.TryParse(text, out MacAddress parsed) && !parsed.IsMulticast && parsed != MacAddress.Zero)
            {
                yield return parsed;
            }
            else
            {
                Fail($"the label {EngineNames.MacLabel} is '{text}', which is not a unicast MAC address: write it like 02:42:ac:11:00:02");
            }
        }
    }

    /// <summary>Docker's notation: <c>8080:80</c>, <c>127.0.0.1:8080:80/udp</c>, or <c>80</c> for any free port of the host.</summary>
    private IEnumerable<EnginePort> Ports()
    {
        string[] texts = ComposeJob.WithoutPorts(labels).Items(EngineNames.PublishLabel);
        if (texts.Length > PortsMax)
        {
            _problems.Add($"the label {EngineNames.PublishLabel} has {texts.Length} ports, of which the first {PortsMax} are published: use at most {PortsMax}");
        }

        foreach (string text in texts.Take(PortsMax))
        {
            string[] protocol = text.ToLowerInvariant().Split('/');
            string[] parts = protocol[0].Split(':');
            EnginePort port = new(
                $"{parts[^1]}/{(protocol.Length > 1 ? protocol[1] : "tcp")}", parts.Length == 3 ? parts[0] : "", parts.Length > 1 ? parts[^2] : "");
            if (protocol.Length <= 2 && parts.Length <= 3 && PublishedPorts.Read([port]).Errors.IsEmpty)
            {
                yield return port;
            }
            else
            {
                _problems.Add($"the label {EngineNames.PublishLabel} has '{text}', which cannot be published: write it like 8080:80/tcp");
            }
        }
    }

    /// <summary>Keeps only the first error: later ones may follow from it.</summary>
    private void Fail(string reason) => _error = _error.Length == 0 ? reason : _error;
}
