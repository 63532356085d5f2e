using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>The rules in front of the VXLAN port follow the members.</summary>
public sealed class GuardTests : ActorTestKit
{
    private static readonly DriverSettings Settings = new();
    private static readonly Mesh Two = Mesh.OfNodes(2);

    private readonly FakeOverlayKernel _kernel = new();
    private readonly IActorRef _driver;

    public GuardTests()
    {
        _driver = Sys.ActorOf(DriverActor.Props(_kernel, new FakeSandboxes(), Settings, ActorRefs.Nobody));
        RunUntilIdle();
    }

    [Fact]
    public void Members_are_let_in_before_anything_of_theirs_is_programmed_and_refused_once_they_are_gone()
    {
        Publish(Two.WithDemo().WithEndpoint(2, owner: 1).WithEndpoint(3, owner: 2));
        Assert.Equal(["guard", "reconcile"], _kernel.Calls.Take(2));
        Assert.Equal(Members(2), _kernel.LetIn?.Members);
        Assert.Equal(IPAddress.Parse("192.0.2.1"), _kernel.LetIn?.Own);

        Publish(Mesh.OfNodes(3));
        Assert.Equal(Members(2, 3), _kernel.LetIn?.Members);

        Publish(Mesh.OfNodes(3).WithoutNode(2));
        Assert.Equal(Members(3), _kernel.LetIn?.Members);
    }

    [Fact]
    public void A_host_that_moves_is_let_in_where_it_is_now()
    {
        Publish(Two);
        Publish(Two.WithNode(2, "192.0.2.22"));
        Assert.Equal([IPAddress.Parse("192.0.2.22")], _kernel.LetIn?.Members);
    }

    [Fact]
    public void Who_was_let_in_stays_so_until_another_host_was_heard()
    {
        Publish(Two with { IsSynced = false });
        Assert.True(_kernel.LetIn?.KeepsUnknown);
        Publish(Two);
        Assert.False(_kernel.LetIn?.KeepsUnknown);
    }

    [Fact]
    public void Without_a_place_in_the_mesh_nothing_is_changed()
    {
        Publish(Two);
        Publish(Two.WithoutNode(1));
        Assert.Equal(Members(2), _kernel.LetIn?.Members);
    }

    [Fact]
    public void Rules_that_somebody_removed_are_back_at_once_and_counted()
    {
        Publish(Two);
        _kernel.LoseGuard();
        Advance(Settings.LinkEventDelay * 2);

        Assert.Equal(Members(2), _kernel.LetIn?.Members);
        Assert.Equal((1, "wrote the guard"), Repairs("guard"));
    }

    [Fact]
    public void A_refusal_is_told_and_tried_again()
    {
        _kernel.Refuse = operation => operation == "guard" ? new(KernelObject.Rules, "vxlan", "no nftables") : null;
        _kernel.Refused = new(Strangers: 7);
        Publish(Two);
        Assert.Equal(["the VXLAN port's firewall and routes: no nftables"], Problems);
        Assert.Equal(7, Status().Refused.Strangers);

        _kernel.Refuse = _ => null;
        Advance(Settings.RetryDelayMin * 2);

        Assert.Empty(Problems);
        Assert.Equal(Members(2), _kernel.LetIn?.Members);
    }

    [Fact]
    public void A_refusal_is_not_tried_again_with_every_view()
    {
        _kernel.Refuse = operation => operation == "guard" ? new(KernelObject.Rules, "vxlan", "no nftables") : null;
        Publish(Two);
        for (int number = 3; number < 9; number++)
        {
            Publish(Two.WithDemo().WithEndpoint(number, owner: 2));
        }

        Assert.Single(_kernel.Calls, call => call == "guard");
    }

    private static IEnumerable<IPAddress> Members(params int[] numbers) => numbers.Select(number => IPAddress.Parse($"192.0.2.{number}"));

    private void Publish(Mesh mesh)
    {
        Sys.EventStream.Publish(mesh.View());
        RunUntilIdle();
    }

    private DriverStatus Status()
    {
        _driver.Tell(new GetDriverStatus(), TestActor);
        return FishForMessage<DriverStatus>(_ => true);
    }
}
