using MeshNet.Protocol.Ports;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>Allocates the host ports that are published for a container.</summary>
internal static class GatewayPorts
{
    /// <summary>The start of the dynamic port range (RFC 6335), from which unspecified host ports are chosen, as Docker does.</summary>
    private const ushort DynamicMin = 49152;

    /// <param name="wanted">Docker's bindings; host port 0 means any free port.</param>
    /// <param name="others">The leases of other containers.</param>
    /// <param name="hostError">Why the port is not free on the host itself, or null.</param>
    /// <param name="refusal">Why not, when null is returned.</param>
    public static ImmutableArray<PublishedPort>? Settle(
        ImmutableArray<PublishedPort> wanted,
        IReadOnlyCollection<GatewayLease> others,
        Func<PublishedPort, string?> hostError,
        out string refusal)
    {
        List<PublishedPort> settled = [];
        foreach (PublishedPort port in wanted)
        {
            if (Error(port, others, settled, hostError) is { } error)
            {
                refusal = error;
                return null;
            }

            PublishedPort? found = !LeavesChoice(port) ? port : ChooseHostPort(port, others, settled, hostError);
            if (found is null)
            {
                refusal = $"no free host port is left for {port.ContainerPort}/{port.Protocol}";
                return null;
            }

            settled.Add(found);
        }

        refusal = "";
        return [.. settled];
    }

    public static bool LeavesChoice(PublishedPort port) => port.HostPort == 0 || port.LastHostPort != 0;

    private static string? Error(
        PublishedPort port, IReadOnlyCollection<GatewayLease> others, List<PublishedPort> own, Func<PublishedPort, string?> hostError)
    {
        if (port.Protocol is not ("tcp" or "udp" or "sctp"))
        {
            return $"cannot publish {port.ContainerPort}/{port.Protocol}: the protocol must be tcp, udp or sctp";
        }

        if (LeavesChoice(port))
        {
            return null;
        }

        if (others.FirstOrDefault(lease => lease.Ports.Any(taken => Collides(taken, port))) is { } holder)
        {
            return $"container {Short(holder.ContainerId)} already publishes host port {Describe(port)}";
        }

        return own.Exists(taken => Collides(taken, port)) ? $"host port {Describe(port)} is given twice"
            : hostError(port) is { } error ? $"host port {Describe(port)} {error}" : null;
    }

    private static PublishedPort? ChooseHostPort(
        PublishedPort port, IReadOnlyCollection<GatewayLease> others, List<PublishedPort> own, Func<PublishedPort, string?> hostError)
    {
        (int first, int last) = port.HostPort == 0 ? (DynamicMin, ushort.MaxValue) : (port.HostPort, port.LastHostPort);
        for (int candidate = first; candidate <= last; candidate++)
        {
            PublishedPort choice = port with { HostPort = (ushort)candidate, LastHostPort = 0 };
            if (!others.Any(lease => lease.Ports.Any(taken => Collides(taken, choice)))
                && !own.Exists(taken => Collides(taken, choice))
                && hostError(choice) is null)
            {
                return choice;
            }
        }

        return null;
    }

    private static bool Collides(PublishedPort left, PublishedPort right) =>
        left.OnHost == right.OnHost && PortClaim.Overlap(left.HostAddress, right.HostAddress);

    private static string Describe(PublishedPort port) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(port.IsOnAll ? port.HostPort : new IPEndPoint(port.HostAddress!, port.HostPort))}/{port.Protocol}");

    private static string Short(string containerId) => containerId.Length > 12 ? containerId[..12] : containerId;
}
