using MeshNet.Actors.Docker.Mirror;

namespace MeshNet.Actors.Tests.Docker;

public sealed class NetworkMirrorConflictTests : NetworkMirrorTest
{
    [Fact]
    public void A_network_that_a_user_made_with_anothers_subnet_at_the_moment_of_its_mirroring_gives_way()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "mine")]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo));
        MirrorStep.Evict path = Assert.IsType<MirrorStep.Evict>(Assert.Single(_mirror.Begin(Now)));
        Assert.EndsWith("was being created here: use another subnet", $"{path.Cause}: {path.Outcome}", StringComparison.Ordinal);
        _mirror.Failed(path, "it has active endpoints", Now);
        Assert.Contains(_mirror.Status(), status => status.Error.EndsWith(
            "was being created here: it must be removed from Docker on this host, but is in use: it has active endpoints", StringComparison.Ordinal));
    }

    /// <summary>The engine's requests for them could not be told apart.</summary>
    [Fact]
    public void Two_networks_that_have_one_subnet_are_made_one_after_the_other()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")).With(Mesh.Network(Mesh.Net(8), "other")));

        MirrorStep.Create first = Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now)));
        Assert.Empty(_mirror.Begin(Now));
        _mirror.Created(first, EngineDemo);

        MirrorStep.Create second = Assert.Single(_mirror.Begin(Now).OfType<MirrorStep.Create>());
        Assert.Equal(["demo", "other"], new[] { first.Name, second.Name }.Order());
    }

    [Fact]
    public void Two_networks_that_share_only_their_IPv6_subnet_are_made_one_after_the_other()
    {
        Ipv6Subnet shared = new((UInt128)0xfd << 120, 64);
        NetworkView demo = Mesh.Network(Demo, "demo");
        NetworkView other = Mesh.Network(Mesh.Net(8), "other", "10.60.0.0/24");
        _mirror.Observe(Mesh.Empty
            .With(demo with { Record = demo.Record with { Ipv6 = shared } })
            .With(other with { Record = other.Record with { Ipv6 = shared } }));

        MirrorStep first = Assert.Single(_mirror.Begin(Now));
        _mirror.Failed(first, "the name is taken", Now);

        Assert.NotEqual(first.Name, Assert.Single(_mirror.Begin(Now)).Name);
    }

    [Fact]
    public void A_network_made_by_a_user_is_announced()
    {
        _mirror.Observe(Mesh.Empty);
        _mirror.Appeared(Mesh.Engine(EngineDemo, "demo"));
        Assert.Equal(EngineDemo, Assert.IsType<MirrorStep.Announce>(Assert.Single(_mirror.Begin(Now))).Engine.Id);
    }

    [Fact]
    public void An_announced_network_is_not_announced_again_before_a_later_view_or_list_shows_what_came_of_it()
    {
        _mirror.Observe(Mesh.Empty);
        _mirror.Appeared(Mesh.Engine(EngineDemo, "demo"));
        _mirror.Succeeded(Assert.Single(_mirror.Begin(Now)));
        Assert.Empty(_mirror.Begin(Now));

        _mirror.Observe([Mesh.Engine(EngineDemo, "demo")]);
        Assert.IsType<MirrorStep.Announce>(Assert.Single(_mirror.Begin(Now)));
    }

    [Fact]
    public void A_network_whose_name_another_host_has_gives_way_and_the_winner_appears()
    {
        NetworkId winner = Mesh.Net(8);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(winner, "demo", "10.60.0.0/24")));
        _mirror.Appeared(Mesh.Engine(EngineDemo, "demo"));

        ImmutableArray<MirrorStep> steps = _mirror.Begin(Now);
        MirrorStep.Announce announce = Assert.Single(steps.OfType<MirrorStep.Announce>());
        _mirror.Failed(announce, "network demo exists already, made on node2", Now);

        MirrorStep.Discard discard = Assert.IsType<MirrorStep.Discard>(Assert.Single(_mirror.Begin(Now)));
        Assert.Equal("network demo exists already, made on node2", discard.Reason);

        _mirror.Succeeded(discard);
        Assert.Equal(winner, Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now))).Network);
    }

    [Fact]
    public void A_network_with_what_docker_tells_only_afterwards_is_removed_again_with_the_reason()
    {
        _mirror.Observe(Mesh.Empty);
        _mirror.Appeared(Mesh.Engine(EngineDemo, "bad/name"));
        _mirror.Appeared(Mesh.Engine(Mesh.EngineId('b'), "six") with { Subnets = ["10.50.0.0/24", "fd00:1::/64"], Gateways = ["10.50.0.1", ""] });

        ImmutableArray<MirrorStep.Discard> discards = [.. _mirror.Begin(Now).OfType<MirrorStep.Discard>()];

        Assert.Contains("'bad/name'", Assert.Single(discards).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_without_a_rival_removes_nothing()
    {
        _mirror.Observe(Mesh.Empty);
        _mirror.Appeared(Mesh.Engine(EngineDemo, "demo"));
        _mirror.Failed(Assert.Single(_mirror.Begin(Now)), "the disk is full", Now);

        Assert.Empty(_mirror.Begin(Now));
        Assert.IsType<MirrorStep.Announce>(Assert.Single(_mirror.Begin(Now + TimeSpan.FromSeconds(1))));
        Assert.Equal(
            "network demo on this host is not part of the mesh: the disk is full", Assert.Single(_mirror.Status()).Error);
    }

    [Fact]
    public void A_loser_is_announced_again_once_the_winner_is_closed()
    {
        NetworkView winner = Mesh.Network(Mesh.Net(8), "demo", "10.60.0.0/24");
        MeshView view = Mesh.Empty.With(winner);
        _mirror.Observe(view);
        _mirror.Appeared(Mesh.Engine(EngineDemo, "demo"));
        foreach (MirrorStep step in _mirror.Begin(Now))
        {
            _mirror.Failed(step, "taken", Now);
        }

        MirrorStep discard = Assert.Single(_mirror.Begin(Now));
        _mirror.Failed(discard, "network demo has active endpoints", Now);

        _mirror.Observe(view.With(winner with { Closing = true }));

        Assert.IsType<MirrorStep.Announce>(Assert.Single(_mirror.Begin(Now + TimeSpan.FromSeconds(1))));
    }

    [Fact]
    public void After_a_refused_removal_the_network_is_looked_at_and_made_anew()
    {
        // R14: the engine hides what it could not delete, and the mesh has dropped the binding.
        MeshView open = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo", Demo)]);
        _mirror.Observe(open.Bound(EngineDemo, Demo));
        Assert.Empty(_mirror.Begin(Now));

        _mirror.Observe(open);
        MirrorStep.Rebind look = Assert.IsType<MirrorStep.Rebind>(Assert.Single(_mirror.Begin(Now)));
        _mirror.Succeeded(look);
        _mirror.Vanished(look.Engine.Id);

        Assert.Equal(Demo, Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now))).Network);
    }

    [Fact]
    public void A_network_that_lost_its_name_is_mirrored_nowhere_else()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo") with { NameLoses = true }));
        Assert.Empty(_mirror.Begin(Now));
    }
}
