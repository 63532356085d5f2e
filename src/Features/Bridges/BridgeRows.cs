using MeshNet.Contracts;
using MeshNet.Linux.RtNetlink;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Features.Bridges;

/// <summary>Builds the CLI's rows for exported bridges and resolves a bridge name to its subnet.</summary>
internal static class BridgeRows
{
    public static BridgeRow[] Of(MeshView view, ImmutableArray<Problem> problems) =>
    [
        .. from host in view.Bridges
           where view.Nodes.ContainsKey(host.Key)
           from bridge in host.Value
           let subnet = bridge.Subnet.ToString()
           let name = view.Nodes[host.Key].Name
           let faults = problems.Where(problem => problem.Subject == subnet || CutsOff(problem, name))
           select new BridgeRow(bridge.Name, name, subnet, string.Join("; ", faults.Select(fault => fault.Message))),
    ];

    /// <exception cref="ControlException">This host has no such bridge.</exception>
    public static Block SubnetOf(string name)
    {
        using RoutingNetlink netlink = RoutingNetlink.Open();
        return BridgeKernel.SubnetOf(netlink, name)
            ?? throw ControlException.BadRequest($"this host has no bridge {name} with an IPv4 address: 'ip -4 address' shows what it has");
    }

    private static bool CutsOff(Problem problem, string host) =>
        problem.Key == (MemberProblems.Unreachable.Code, host) || problem.Key == (PathProblems.NoPath.Code, host);
}
