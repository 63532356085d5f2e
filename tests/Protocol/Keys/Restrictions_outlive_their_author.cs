using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>
/// A lock-out or a revocation holds on every host that has heard of it, and the others are named (I15).
/// </summary>
public sealed class Restrictions_outlive_their_author
{
    [Fact]
    public void A_forced_lockout_holds_and_is_completed_after_its_author_is_removed_and_all_restart()
    {
        LockoutMesh mesh = new(5);
        Array.ForEach([2, 3, 4], mesh.Cluster.Stop);
        long forced = mesh.Remove(1, 4, assertOff: false, force: true);
        mesh.Pass(10);
        Assert.Matches("not yet in force on host3.* host4", Text(mesh, forced));
        Assert.Matches("lock-out of host5 is not confirmed by host3.* host4", mesh.Report(0).Unconfirmed.Single().Message);

        mesh.Cluster.Stop(1);
        Array.ForEach([2, 3], mesh.Boot);
        mesh.Pass(10);
        mesh.Remove(0, 1);
        mesh.Pass(10);
        Array.ForEach([0, 2, 3, 4], mesh.Boot);
        mesh.Pass(30);

        Assert.All([0, 2, 3], host => Assert.Equal((false, true), (mesh.ListensTo(host, 4), mesh.HasHeard(host, 4))));
        Assert.Empty(mesh.Report(0).Unconfirmed);
    }

    [Fact]
    public void A_locked_out_host_cannot_lock_others_out_in_return()
    {
        LockoutMesh mesh = new(5);
        Array.ForEach([0, 3, 4], mesh.Cluster.Stop);
        mesh.Remove(1, 0, assertOff: false, force: true);
        mesh.Cluster.Start(mesh.Cluster.Nodes[0]);
        mesh.Cluster.SetPeers(0, 2);
        mesh.Remove(0, 1, assertOff: false, force: true);
        mesh.Pass(10);
        mesh.Cluster.Start(mesh.Cluster.Nodes[2]);

        Assert.Equal(mesh.Cluster.Nodes.Skip(1), mesh.Cluster.Machine(2).View.Nodes.Keys);
    }

    [Fact]
    public void A_host_that_restarted_alone_keeps_no_kernel_entry_of_a_host_that_it_locks_out()
    {
        LockoutMesh mesh = new(3);
        Array.ForEach([1, 2], mesh.Cluster.Stop);
        mesh.Boot(0);
        mesh.Pass(5);
        Assert.True(mesh.Cluster.Machine(0).View.KeepsUnknown);

        mesh.Remove(0, 2, assertOff: false, force: true);
        Assert.False(mesh.Cluster.Machine(0).View.KeepsUnknown);
        mesh.Boot(0);
        mesh.Pass(5);
        Assert.False(mesh.Cluster.Machine(0).View.KeepsUnknown);
    }

    [Fact]
    public void A_revocation_in_a_partition_names_the_unaware_host_and_later_the_host_that_it_admitted()
    {
        LockoutMesh mesh = new(2);
        AdmissionToken token = mesh.Token(0);
        int earlier = mesh.Join(0, token);
        mesh.Cluster.CutBetween([0, earlier], [1]);
        mesh.Cluster.Ask<Acknowledged>(0, new RevokeToken(token.Id));
        Assert.NotEqual(token, mesh.Token(0));
        Assert.Contains("not confirmed by host2,", mesh.Report(earlier).Unconfirmed.Single().Message, StringComparison.Ordinal);

        mesh.Join(1, token);
        mesh.Cluster.Heal();
        mesh.Pass(10);
        mesh.Cluster.Send(0, LeaveMesh.Instance);
        mesh.Pass(10);
        mesh.Boot(1);
        Problem late = mesh.Report(1).Exposures.Single();
        Assert.Equal((KeyProblems.RevokedTokenUsed, "host4"), (late.Type, late.Subject));
        Assert.Empty(mesh.Report(1).Unconfirmed);

        mesh.Cluster.Ask<KeyReport>(1, RotateKey.Instance);
        Assert.Empty(mesh.Report(1).Exposures);
    }

    [Fact]
    public void A_host_that_has_left_is_locked_out_by_its_name()
    {
        LockoutMesh mesh = new(3);
        (AdmissionToken kept, AdmissionToken stolen) = (mesh.Token(1), mesh.Token(2));
        mesh.Join(0, stolen);
        mesh.Cluster.Send(2, LeaveMesh.Instance);
        mesh.Pass(10);
        mesh.Cluster.Stop(2);
        mesh.Boot(0);

        long removal = mesh.Cluster.Send(0, new RemoveNodes(["host3"], AssertOff: false));
        mesh.Pass(10);

        Assert.Matches("is now locked out.*host3 let in host4", Text(mesh, removal));
        Assert.Equal((false, false, true), (mesh.ListensTo(1, 2), mesh.Admits(1, stolen), mesh.Admits(1, kept)));
        Assert.Single(mesh.Cluster.Told, told => told.Text.EndsWith("because host3 must be locked out", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_secret_of_a_removed_namesake_is_reported_unless_it_was_this_machine(bool isReplacement)
    {
        LockoutMesh mesh = new(3);
        AdmissionToken shared = AdmissionToken.OfShared(new(new byte[ClusterSecret.Length]));
        Assert.All([0, 1, 2], host => mesh.Cluster.Ask<Acknowledged>(host, new UseSecretFile(shared, IsShared: true)));
        mesh.Cluster.Stop(2);
        mesh.Describe(1, record => record with { Name = "host3" });

        mesh.Cluster.Send(1, new RemoveNodes(["host3"], AssertOff: true) { IsReplacement = isReplacement });
        mesh.Pass(10);

        Assert.True(mesh.HasHeard(0, 2));
        Assert.Equal(!isReplacement, mesh.Report(0).Exposures.Any(problem => problem.Type == KeyProblems.RemovedHasSecret));
    }

    [Fact]
    public void A_host_that_joins_again_after_its_leave_is_not_told_that_it_is_locked_out_itself()
    {
        LockoutMesh mesh = new(3);
        string former = mesh.Cluster.Machine(2).View.Self.ToString();
        mesh.Cluster.Send(2, LeaveMesh.Instance);
        mesh.Pass(10);
        mesh.Cluster.Stop(2);
        mesh.Describe(1, record => record with { Name = "host3" });

        long removal = mesh.Cluster.Send(1, new RemoveNodes([former], AssertOff: true) { IsReplacement = true });
        mesh.Pass(10);

        Assert.StartsWith("the former host3 has left", Text(mesh, removal), StringComparison.Ordinal);
    }

    private static string Text(LockoutMesh mesh, long request) =>
        Assert.IsType<NodesRemoved>(mesh.Cluster.Answer(request)).Text;
}
