using System.Net.Sockets;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Docker.Describe;

public enum PortState
{
    /// <summary>The container names no port, or its sockets cannot be read.</summary>
    Unknown,
    Closed,

    /// <summary>Its server has started, but only in an address family that its mesh networks lack.</summary>
    OtherFamily,
    Open,
}

/// <summary>Finds out whether a container listens where the clients of its mesh networks call it.</summary>
public static class ServerPorts
{
    private static readonly AddressFamily[] s_families = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    /// <summary>
    /// A user asks for each ingress port, so all of them must be open. An image often exposes ports that it does not
    /// use, and a server binds those of a range as needed, so of these one is enough.
    /// </summary>
    public static PortState StateOf(EngineContainerDetails container, MeshView view, IContainerProcesses processes)
    {
        PortRange[] ports = Of(container);
        if (ports.Length == 0)
        {
            return PortState.Unknown;
        }

        int needed = Math.Max(RequiredOf(container).Length, 1);
        AddressFamily[] families = FamiliesOf(container, view);
        if (processes.FindListening(container.ProcessId, ports, families) is not { } open)
        {
            return PortState.Unknown;
        }

        if (open.Length >= needed)
        {
            return PortState.Open;
        }

        AddressFamily[] lacking = [.. s_families.Except(families)];
        PortRange[] elsewhere = processes.FindListening(container.ProcessId, [.. ports.Except(open)], lacking) ?? [];
        return open.Length + elsewhere.Length >= needed ? PortState.OtherFamily : PortState.Closed;
    }

    /// <summary>The ports that count.</summary>
    public static PortRange[] Of(EngineContainerDetails container) => RequiredOf(container) is [_, ..] required
        ? required
        : [.. ExposedPorts.Gather(container.ExposedPorts).Concat(IngressOf(container)).Where(IsVisible)];

    /// <summary>The mesh networks that Docker or its label has put it on.</summary>
    internal static IEnumerable<NetworkView> NetworksOf(EngineContainerDetails container, MeshView view)
    {
        LabelRequest? request = LabelRequest.Read(EngineNames.NoneMode, container.Labels);
        string[] joined = [.. container.Endpoints.Select(endpoint => endpoint.NetworkName), .. request?.Networks ?? []];
        return view.Networks.Values.Where(network => joined.Contains(network.Record.Name));
    }

    private static PortRange[] RequiredOf(EngineContainerDetails container) =>
        [.. IngressOf(container).Where(port => port.Count == 1 && IsVisible(port))];

    private static IEnumerable<PortRange> IngressOf(EngineContainerDetails container) =>
        container.Labels.TryGetValue(EngineNames.IngressLabel, out string? label)
            ? IngressLabel.Read(label).Ports.Select(port => port.ContainerPorts)
            : [];

    private static bool IsVisible(PortRange port) => port.Protocol is "tcp" or "udp";

    private static AddressFamily[] FamiliesOf(EngineContainerDetails container, MeshView view) =>
    [
        .. from network in NetworksOf(container, view)
           from prefix in network.Record.Prefixes
           let family = prefix.BaseAddress.AddressFamily
           where family == AddressFamily.InterNetwork || !container.IsIpv6Off
           select family,
    ];
}
