namespace MeshNet.Actors.Tests.Driver;

public sealed class DriverRestartTests : DriverTestKit
{
    [Fact]
    public void An_empty_replica_at_start_takes_nothing_away()
    {
        _kernel.Overlays[Mesh.Demo] = new();
        Advance(Settings.ReconcileInterval * 5);

        Assert.Empty(_kernel.Edits);
    }

    [Fact]
    public void A_restart_of_the_daemon_changes_nothing()
    {
        Run(WithLocal.WithEndpoint(5, owner: 1));
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(5), 200);
        _kernel.Edits.Clear();

        Restart();
        Publish(WithLocal.WithEndpoint(5, owner: 1));
        Advance(Settings.ReconcileInterval * 3);

        Assert.Empty(_kernel.Edits);
        Assert.Empty(Reported());
    }

    [Fact]
    public void A_restart_of_the_daemon_programs_what_it_missed_and_nothing_else()
    {
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);
        Restart();

        Publish(WithLocal.WithoutEndpoint(3).WithEndpoint(4, owner: 2));

        Assert.Equal(["removed 10.0.0.3", "programmed 10.0.0.4"], _kernel.Edits);
        Assert.Equal(0, Repairs("networks").Count);
    }

    [Fact]
    public void A_veth_that_is_created_after_a_boot_is_not_a_repair_but_its_later_loss_is()
    {
        _sandboxes.Processes[$"{2:d64}"] = 100;
        Publish(WithLocal);
        Advance(Settings.ReconcileInterval * 2);
        Assert.Equal(100, _kernel.Demo.Ports[Link2]);
        Assert.Equal(0, Repairs("networks").Count);

        _kernel.LosePort(Mesh.Demo, Mesh.Endpoint(2));
        Advance(Settings.LinkEventDelay + Settings.MissingLinkDelay);

        Assert.Equal(1, Repairs("networks").Count);
    }

    [Fact]
    public void What_a_container_holds_is_kept_after_a_restart_though_the_replica_does_not_know_it()
    {
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);
        Restart();

        Publish(Base);
        Advance(Settings.ReconcileInterval * 5);

        Assert.Equal(100, _kernel.Demo.Ports[Link2]);
        Assert.Equal((DriverProblems.UnknownLink.Code, Link2), Assert.Single(Reported()).Key);
    }

    [Fact]
    public void What_no_container_took_is_removed_at_the_second_look_after_a_restart()
    {
        Publish(Base);
        Prepare(2);
        Restart();

        Publish(Base);
        Advance(Settings.ReconcileInterval * 1.5);
        Assert.NotEmpty(_kernel.Overlays);
        Advance(Settings.ReconcileInterval);

        Assert.Empty(_kernel.Overlays);
    }

    [Fact]
    public void After_a_restart_the_way_to_a_container_is_kept_until_others_say_that_it_is_gone()
    {
        Run(WithLocal);
        Restart();

        // The disk has not what was heard last.
        Publish(WithLocal.WithoutEndpoint(3) with { IsSynced = false });
        Advance(Settings.ReconcileInterval * 5);
        Assert.Equal([Mesh.Address(3)], _kernel.Demo.Entries.Keys);

        Publish(WithLocal.WithoutEndpoint(3), revision: 2);
        Assert.Empty(_kernel.Demo.Entries);
    }

    [Fact]
    public void Left_over_overlays_that_cannot_be_listed_are_found_at_the_next_reconcile()
    {
        _kernel.Overlays[Mesh.Demo] = new();
        _kernel.CannotBeListed = true;
        Publish(Mesh.OfNodes(1));
        _kernel.CannotBeListed = false;

        Advance(Settings.ReconcileInterval);

        Assert.Empty(_kernel.Overlays);
    }
}
