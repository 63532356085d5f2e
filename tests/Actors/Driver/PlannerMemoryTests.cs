using MeshNet.Actors.Driver;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors.Tests.Driver;

public sealed class PlannerMemoryTests
{
    private static readonly MacAddress s_group = new([1, 0, 0x5e, 1, 2, 3]);

    private readonly EndpointTable _endpoints = new();

    /// <summary>A new planner has no memory: what it makes of a view is the definition of the plan.</summary>
    [Theory]
    [InlineData(1, "icc=true")]
    [InlineData(2, "icc=false")]
    [InlineData(3, "meshnet.multicast")]
    [InlineData(4, "meshnet.spoofing=allow")]
    [InlineData(5, "icc=true")]
    public void A_plan_follows_from_its_view_whatever_was_planned_before(ulong seed, string option)
    {
        SplitMix64 random = new(seed);
        Mesh mesh = Mesh.OfNodes(4).WithDemo(0, option);
        NetworkPlanner planner = new();
        OverlayPlan? last = null;
        for (int step = 0; step < 300; step++)
        {
            mesh = Change(mesh, random);
            NetworkView network = mesh.Networks[Mesh.Demo] with
            {
                Endpoints = _endpoints.All,
                Listening = ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>>.Empty.Add(Mesh.Node(2), [s_group]),
            };
            ImmutableSortedSet<EndpointId> locals = [.. _endpoints.All.Values.Where(endpoint => endpoint.Owner == Mesh.Node(1)).Select(endpoint => endpoint.Id)];
            OverlayPlan plan = planner.Plan(mesh.View(), network, locals)!;

            Assert.Equal(Describe(new NetworkPlanner().Plan(mesh.View(), network, locals)!), Describe(plan));
            if (last is not null)
            {
                OverlayChange change = OverlayChange.Between(last, plan);
                Assert.Equal(plan.Remotes.Values.Except(last.Remotes.Values), change.Added);
                Assert.Equal(last.Remotes.Values.Except(plan.Remotes.Values), change.Removed);
                Assert.Equal(AllowEntries(last) != AllowEntries(plan), change.IsPolicyNew);
            }

            last = plan;
        }
    }

    private Mesh Change(Mesh mesh, SplitMix64 random)
    {
        int number = 2 + random.Next(12);
        if (random.Next(20) == 0)
        {
            return mesh.WithNode(2 + random.Next(3), $"192.0.2.{1 + random.Next(4)}");
        }

        if (random.Next(3) == 0)
        {
            _endpoints.Remove(Mesh.Endpoint(number));
            return mesh;
        }

        EndpointRecord record = new(
            $"test{random.Next(4)}", (ulong)random.Next(4), Mesh.Address(2 + random.Next(9)), Mesh.Mac(random.Next(9)), (ulong)random.Next(3), 1, "", [], default)
        {
            Allow = random.Next(4) == 0 ? [new($"test{random.Next(4)}", "tcp", 80)] : null,
        };
        _endpoints.Put(new(Mesh.Endpoint(number), Mesh.Node(1 + random.Next(5)), record));
        return mesh;
    }

    private static string Describe(OverlayPlan plan) => string.Join('\n',
    [
        .. plan.Remotes.Select(remote => $"{remote}"),
        .. plan.Withheld.Select(withheld => $"{withheld}"),
        .. plan.FloodVteps.Select(vtep => $"flood {vtep}"),
        .. plan.Groups.Select(group => $"{group.Key} to {string.Join(' ', group.Value)}"),
        .. plan.Locals.Select(link => $"{link.Name} {link.Address} {link.Mac}"),
        AllowEntries(plan),
    ]);

    private static string AllowEntries(OverlayPlan plan) =>
        string.Join('\n', plan.Locals.Where(link => link.AllowEntries is not null)
            .Select(link => $"{link.Endpoint} {link.Address} {link.Mac} allows {string.Join(' ', link.AllowEntries!.Value)}"));
}
