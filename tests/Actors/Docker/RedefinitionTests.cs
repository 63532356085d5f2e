using MeshNet.Actors.Docker.Mirror;
using MeshNet.Protocol;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>A user removes a network from the engine that the mesh keeps, and may create it again.</summary>
public sealed class RedefinitionTests
{
    private static readonly NetworkId s_demo = Mesh.Net(7);
    private static readonly EngineNetwork s_old = Mesh.Engine(Mesh.EngineId('a'), "demo") with { Labels = Mesh.NoText.Add("com.docker.compose.project", "shop") };
    private static readonly EngineNetwork s_new = Mesh.Engine(Mesh.EngineId('b'), "demo") with { Internal = true, Subnets = ["10.51.0.0/24"] };
    private static readonly MeshView s_unbound = Mesh.Empty.With(Mesh.Network(s_demo, "demo"));

    private readonly NetworkMirror _mirror = new(new WorkQueue(new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)), 2));

    public RedefinitionTests()
    {
        _mirror.Observe(s_unbound.Bound(s_old.Id, s_demo));
        _mirror.Observe([s_old]);
    }

    [Fact]
    public void The_mirror_returns_once_the_mesh_no_longer_withholds_it()
    {
        Remove();
        Assert.Empty(_mirror.Begin(TimeSpan.Zero));
        Assert.True(_mirror.HasRelevantChange(s_unbound));
        _mirror.Observe(s_unbound);
        Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(TimeSpan.Zero)));
    }

    [Fact]
    public void A_redefinition_keeps_the_name_and_is_announced_again_once_the_old_network_is_gone()
    {
        Remove();
        Redefine();
        TimeSpan later = TimeSpan.FromHours(1);
        Assert.Empty(_mirror.Begin(later));
        Assert.Contains("it differs", Assert.Single(_mirror.Problems).Message, StringComparison.Ordinal);

        _mirror.Observe(s_unbound.Without(s_demo));
        Assert.IsType<MirrorStep.Announce>(Assert.Single(_mirror.Begin(later)));
        Assert.Empty(_mirror.Problems);
    }

    [Fact]
    public void A_redefinition_is_announced_again_at_once_if_another_host_has_replaced_the_old_network()
    {
        Remove();
        Redefine();

        _mirror.Observe(s_unbound.Without(s_demo).With(Mesh.Network(Mesh.Net(99), s_new.Name)));

        Assert.Contains(_mirror.Begin(TimeSpan.Zero), step => step is MirrorStep.Announce);
    }

    [Fact]
    public void A_mirror_beside_a_redefinition_is_removed()
    {
        Redefine();
        Assert.Equal(s_old, Assert.IsType<MirrorStep.Evict>(Assert.Single(_mirror.Begin(TimeSpan.Zero))).Engine);
    }

    [Fact]
    public void A_network_that_is_created_again_with_another_subnet_stays_and_a_notice_names_the_true_one()
    {
        Remove();
        _mirror.Appeared(s_new);
        _mirror.Observe(s_unbound.Bound(s_new.Id, s_demo));
        Assert.Empty(_mirror.Begin(TimeSpan.Zero));
        Assert.Equal(
            "network demo has the subnet 10.50.0.0/24, although Docker on this host shows 10.51.0.0/24",
            Assert.Single(_mirror.Problems).Message);
    }

    private void Remove()
    {
        _mirror.Observe(s_unbound with { Withheld = [s_demo] });
        Assert.DoesNotContain(_mirror.Begin(TimeSpan.Zero), step => step is MirrorStep.Create);
        _mirror.Vanished(s_old.Id);
    }

    private void Redefine()
    {
        _mirror.Appeared(s_new);
        _mirror.Redefines(Assert.IsType<MirrorStep.Announce>(Assert.Single(_mirror.Begin(TimeSpan.Zero))), s_new, "it differs");
    }
}
