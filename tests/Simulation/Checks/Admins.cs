using MeshNet.Protocol;
using MeshNet.Protocol.Tests.AdminCluster;

namespace MeshNet.Simulation.Checks;

/// <summary>At rest the admin systems of all hosts are one Akka.Cluster, and nobody else is in it. In a large mesh that takes minutes, and rest does not wait for it.</summary>
internal static class Admins
{
    public static string? FindDivision(World world)
    {
        Host[] hosts = [.. world.Members];
        if (world.Hosts.Count > SmallMesh.MembersMax)
        {
            return null;
        }

        ImmutableSortedSet<Incarnate> expected = [.. hosts.Select(host => host.Admin).OfType<AkkaNode>().Select(admin => admin.Self)];
        return hosts.FirstOrDefault(host => host.Admin is not { HasEnded: false } admin || !IsWhole(admin.Gossip, expected)) is { } apart
            ? $"the admin systems are not one cluster: {apart.Name} is in {apart.Admin?.Gossip}"
            : null;
    }

    private static bool IsWhole(AkkaGossip gossip, ImmutableSortedSet<Incarnate> expected) =>
        expected.SetEquals(gossip.Members.Keys) && gossip.Members.Values.All(member => member.Status == AkkaStatus.Up) && !gossip.Unreachable.Any();
}
