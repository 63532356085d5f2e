using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Persists the gateway bridge's leases, one file each, across daemon restarts. The kernel keeps links and addresses, but not their owners, nor the published
/// ports if the rules are flushed.
/// </summary>
public sealed class LeaseDirectory(string path)
{
    private const string Extension = ".json";

    /// <summary>A file that cannot be read is skipped: its container is connected again when Docker's containers are listed.</summary>
    public InheritedGateway Read()
    {
        Block? subnet = null;
        ImmutableArray<GatewayLease>.Builder leases = ImmutableArray.CreateBuilder<GatewayLease>();
        foreach (string file in Files())
        {
            if (TryRead(file) is ({ } lease, { } inside))
            {
                leases.Add(lease);
                subnet ??= inside;
            }
        }

        return new(subnet, leases.ToImmutable());
    }

    /// <summary>Reads each lease only when the caller gets to it.</summary>
    public IEnumerable<GatewayLease> Enumerate() => Files().Select(file => TryRead(file).Lease).OfType<GatewayLease>();

    /// <returns>Nulls if the endpoint has no lease.</returns>
    public (GatewayLease? Lease, Block? Subnet) Find(EndpointId endpoint) =>
        File.Exists(FileOf(endpoint)) ? TryRead(FileOf(endpoint)) : default;

    /// <summary>Makes the directory hold exactly the plan's leases.</summary>
    /// <param name="saved">A plan whose files are known to be there, and so are not read again.</param>
    public void Write(GatewayPlan plan, GatewayPlan? saved = null)
    {
        Directory.CreateDirectory(path);
        GatewayPlan? known = saved?.Subnet == plan.Subnet ? saved : null;
        IReadOnlyList<EndpointId> changed = plan.Leases.KeysChangedSince(known?.Leases, (one, other) => one == other);
        IEnumerable<string> ended = known is null
            ? Files().Except(plan.Leases.Keys.Select(FileOf))
            : changed.Where(endpoint => !plan.Leases.ContainsKey(endpoint)).Select(FileOf);
        foreach (string file in ended)
        {
            File.Delete(file);
        }

        foreach (GatewayLease lease in changed.Select(plan.Leases.GetValueOrDefault).OfType<GatewayLease>())
        {
            string text = JsonSerializer.Serialize(ToFile(lease, plan.Subnet), LeaseJson.Default.LeaseFile);
            string file = FileOf(lease.Endpoint);
            if (!File.Exists(file) || File.ReadAllText(file) != text)
            {
                File.WriteAllText(file + ".new", text);
                File.Move(file + ".new", file, overwrite: true);
            }
        }
    }

    public void Delete()
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private string FileOf(EndpointId endpoint) => Path.Combine(path, endpoint + Extension);

    private IEnumerable<string> Files() =>
        Directory.Exists(path) ? Directory.GetFiles(path, "*" + Extension).Order(StringComparer.Ordinal) : [];

    private static (GatewayLease? Lease, Block? Subnet) TryRead(string file)
    {
        try
        {
            LeaseFile? content = JsonSerializer.Deserialize(File.ReadAllText(file), LeaseJson.Default.LeaseFile);
            return content is not null && Block.TryParse(content.Subnet, out Block subnet) ? (FromFile(content), subnet) : (null, null);
        }
        catch (Exception exception) when (exception is JsonException or FormatException or ArgumentException
            or FileNotFoundException)
        {
            // The gateway deletes the file of an ended container while others read it.
            return (null, null);
        }
    }

    private static LeaseFile ToFile(GatewayLease lease, Block subnet) => new(
        lease.Endpoint.ToString(),
        lease.ContainerId,
        subnet.ToString(),
        Ipv4.ToText(lease.Address),
        (lease.Kind as ProcessLease)?.ProcessId ?? 0,
        (lease.Kind as ProcessLease)?.Namespace ?? 0,
        [.. lease.Ports.Select(port => new LeaseFile.Port(port.Protocol, port.HostAddress?.ToString(), port.HostPort, port.ContainerPort))],
        lease.Kind is ProcessLease { Role: LeaseRole.PortsOnly },
        [.. lease.Users.Select(user => user.ToString())],
        lease.Kind is INatLease { Nat: var nat }
            ? new($"{nat.Network}", $"{nat.Mac}", [.. nat.Addresses.Select(ToFile)])
            : null);

    private static LeaseFile.Inside ToFile(NatAddress one) =>
        new($"{one.Own.Address}", one.Own.PrefixLength, $"{one.Gateway}");

    private static NatAddress FromFile(LeaseFile.Inside one) =>
        new(new(IPAddress.Parse(one.Address), one.PrefixLength), IPAddress.Parse(one.Gateway));

    private static LeaseKind KindOf(LeaseFile file)
    {
        LeaseRole role = file.IsBeside ? LeaseRole.PortsOnly : LeaseRole.DefaultRoute;
        if (file.Nat is not { } saved)
        {
            return new InterfaceLease(file.Process, file.Namespace) { Role = role };
        }

        NatEndpoint nat =
            new(NetworkId.Parse(saved.Network), MacAddress.Parse(saved.Mac), [.. saved.Addresses.Select(FromFile)]);
        return file.Process == 0
            ? new EndpointLease(nat)
            : new LabelLease(file.Process, file.Namespace, nat) { Role = role };
    }

    private static GatewayLease FromFile(LeaseFile file) => new(
        EndpointId.Parse(file.Endpoint),
        file.Container,
        Ipv4.ToUnit(IPAddress.Parse(file.Address)),
        KindOf(file),
        [.. file.Ports.Select(port => new PublishedPort(
            port.Protocol, port.HostAddress is null ? null : IPAddress.Parse(port.HostAddress), port.HostPort, port.ContainerPort))])
    {
        Users = [.. file.Users.Select(EndpointId.Parse)],
    };
}

/// <summary>The on-disk form of a gateway bridge lease, with its subnet.</summary>
internal sealed record LeaseFile(
    string Endpoint, string Container, string Subnet, string Address, int Process, ulong Namespace, LeaseFile.Port[] Ports,
    bool IsBeside, string[] Users, LeaseFile.Translation? Nat = null)
{
    internal sealed record Translation(string Network, string Mac, Inside[] Addresses);

    internal sealed record Inside(string Address, int PrefixLength, string Gateway);

    internal sealed record Port(string Protocol, string? HostAddress, ushort HostPort, ushort ContainerPort);
}

[JsonSourceGenerationOptions(WriteIndented = true)]
[JsonSerializable(typeof(LeaseFile))]
internal sealed partial class LeaseJson : JsonSerializerContext;
