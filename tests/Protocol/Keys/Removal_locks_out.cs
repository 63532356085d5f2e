using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>A removal ends the host's key and token, and nobody else's (R27).</summary>
public sealed class Removal_locks_out
{
    private static readonly AdmissionToken Shared = AdmissionToken.OfShared(new(new byte[ClusterSecret.Length]));

    [Fact]
    public void A_removed_hosts_key_and_token_end_within_ten_seconds_and_other_tokens_stay()
    {
        LockoutMesh mesh = new(3);
        (AdmissionToken kept, AdmissionToken stolen) = (mesh.Token(1), mesh.Token(2));
        ulong term = mesh.Cluster.Ask<JoinSecret>(0, GetJoinSecret.Instance).Term;
        Assert.True(mesh.Admits(0, stolen));
        mesh.Cluster.Stop(2);
        mesh.Remove(1, 2);
        mesh.Pass(10);

        Assert.True(mesh.HaveOneKey(0, 1));
        Assert.All([0, 1], host => Assert.Equal((false, false, true), (mesh.ListensTo(host, 2), mesh.Admits(host, stolen), mesh.Admits(host, kept))));
        Assert.Equal((kept, term, 1u), (mesh.Token(1), mesh.Cluster.Ask<JoinSecret>(0, GetJoinSecret.Instance).Term, mesh.Report(0).Key.Lockouts));
        Assert.Empty(mesh.Report(0).Exposures);
        Assert.False(mesh.Report(0).Admission!.Admits(kept.Channel, KeyPair.Of(stolen).Public));
    }

    [Fact]
    public void Without_a_majority_force_locks_out_at_once_and_the_removal_follows_later()
    {
        LockoutMesh mesh = new(5);
        AdmissionToken stolen = mesh.Token(4);
        Array.ForEach([2, 3, 4], mesh.Cluster.Stop);
        Assert.Contains("--force", Assert.IsType<Refused>(mesh.Cluster.Answer(mesh.Remove(0, 4, assertOff: false))).Reason, StringComparison.Ordinal);

        long forced = mesh.Remove(0, 4, assertOff: false, force: true);
        mesh.Pass(10);
        Assert.StartsWith("host5 is locked out", Assert.IsType<NodesRemoved>(mesh.Cluster.Answer(forced)).Text, StringComparison.Ordinal);
        Assert.All([0, 1], host => Assert.Equal((false, false, false), (mesh.ListensTo(host, 4), mesh.Admits(host, stolen), Knows(host))));

        mesh.Cluster.Stop(0);
        mesh.Boot(0);
        Assert.Equal((false, false), (Knows(0), mesh.HasHeard(0, 4)));
        Array.ForEach([2, 3], mesh.Boot);
        mesh.Pass(30);
        Assert.True(mesh.HaveOneKey(0, 1, 2, 3));
        Assert.Equal("host5", mesh.Cluster.Ask<EpochReport>(3, GetEpoch.Instance).Removals.Single().Name);

        bool Knows(int host) => mesh.Cluster.Machine(host).View.Nodes.ContainsKey(mesh.Cluster.Nodes[4]);
    }

    [Fact]
    public void The_rejects_of_a_removed_host_do_not_tell_a_lone_survivor_that_it_is_locked_out()
    {
        LockoutMesh mesh = new(3);
        mesh.Cluster.Stop(2);
        mesh.Remove(0, 1, assertOff: false);
        for (int round = 0; round < 3; round++)
        {
            mesh.Pass(11);
            mesh.Cluster.Machine(0).Refused(mesh.Cluster.Now);
            mesh.Cluster.Machine(0).Refused(mesh.Cluster.Now, mesh.Cluster.Nodes[1]);
        }

        Assert.Null(mesh.Report(0).Error);
        Assert.DoesNotContain(KeyProgress.LeftOut, mesh.Report(1).Hosts.Select(host => host.Progress));
    }

    [Fact]
    public void A_host_that_a_member_rejects_is_told_so_although_a_removal_is_unfinished()
    {
        LockoutMesh mesh = new(3);
        mesh.Cluster.Stop(2);
        mesh.Remove(0, 1, assertOff: false);
        for (int round = 0; round < 3; round++)
        {
            mesh.Pass(11);
            mesh.Cluster.Machine(0).Refused(mesh.Cluster.Now, mesh.Cluster.Nodes[2]);
        }

        Assert.StartsWith("the mesh's key was rotated without this host", mesh.Report(0).Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_host_that_learns_of_its_removal_late_still_withdraws()
    {
        LockoutMesh mesh = new(3);
        mesh.Cluster.Stop(2);
        mesh.Remove(0, 2, assertOff: false);
        mesh.Pass(15);
        mesh.Cluster.Machine(0).Receive(mesh.Cluster.Nodes[2], new Withdrawal(7, []), mesh.Cluster.Now);
        mesh.Pass(5);
        Assert.False(mesh.Cluster.Ask<EpochReport>(0, GetEpoch.Instance).Removals.Single().Settled);

        mesh.Boot(2);
        mesh.Pass(15);
        Assert.True(mesh.Cluster.Machine(2).IsRemoved);
        Assert.True(mesh.Cluster.Ask<EpochReport>(0, GetEpoch.Instance).Removals.Single().Settled);
        Assert.False(mesh.ListensTo(0, 2));
    }

    [Fact]
    public void A_host_that_has_withdrawn_late_gives_out_no_address_after_a_restart()
    {
        LockoutMesh mesh = new(3);
        NetworkId network = mesh.Cluster.MakeNetwork(2, "web", "172.30.0.0/24");
        mesh.Cluster.Stop(2);
        mesh.Remove(0, 2, assertOff: false);
        mesh.Pass(15);
        mesh.Boot(2);
        mesh.Pass(15);
        Assert.True(mesh.Cluster.Ask<EpochReport>(0, GetEpoch.Instance).Removals.Single().Settled);

        mesh.Cluster.Stop(2);
        mesh.Cluster.CutBetween([0, 1], [2]);
        mesh.Boot(2);

        Refused refused = Assert.IsType<Refused>(mesh.Cluster.Run(2, network, "web", "app"));
        Assert.Contains("was removed from the mesh", refused.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_late_withdrawal_counts_only_if_the_mesh_knows_the_hosts_that_got_addresses(bool isKnown)
    {
        LockoutMesh mesh = new(3);
        NetworkId network = mesh.Cluster.MakeNetwork(2, "web", "172.30.0.0/24");
        AdmissionToken token = mesh.Token(2);
        if (!isKnown)
        {
            mesh.Cluster.CutBetween([0, 1], [2]);
        }

        int joiner = mesh.Join(2, token);
        mesh.Cluster.Mirror(joiner, "web", network);
        Assert.IsNotType<Refused>(mesh.Cluster.Run(joiner, network, "web", "app"));
        mesh.Cluster.CutBetween([0, 1, joiner], [2]);
        mesh.Remove(0, 2, assertOff: false);
        mesh.Pass(15);

        mesh.Cluster.Heal();
        mesh.Pass(15);
        Assert.True(mesh.Cluster.Machine(2).IsRemoved);
        Assert.Equal(isKnown, Removal(0).Settled);
        string reset = $"the reset of {mesh.Cluster.Nodes[joiner].ToShortString()}";
        Assert.Equal(!isKnown, Removal(0).WaitsFor.Concat(Removal(1).WaitsFor).Any(phrase => phrase.StartsWith(reset, StringComparison.Ordinal)));

        mesh.Cluster.Stop(joiner);
        mesh.Remove(0, 2);
        mesh.Pass(5);
        Assert.True(Removal(0).Settled);

        RemovalReport Removal(int host) => mesh.Cluster.Ask<EpochReport>(host, GetEpoch.Instance).Removals.Single();
    }

    [Fact]
    public void Hosts_that_joined_through_a_removed_host_are_told_that_they_are_locked_out_although_they_reach_each_other()
    {
        LockoutMesh mesh = new(3);
        AdmissionToken token = mesh.Token(2);
        mesh.Cluster.CutBetween([0, 1], [2]);
        mesh.Remove(0, 2, assertOff: false);
        int[] joiners = [mesh.Join(2, token), mesh.Join(2, token)];
        RejectTwice();
        Assert.All(joiners, joiner => Assert.Equal(HostPhase.Member, mesh.Cluster.Machine(joiner).Standing.Phase));

        // The removed host hears of its removal and withdraws, so reaching it no longer counts.
        mesh.Cluster.Heal();
        mesh.Cluster.CutBetween([0, 1], joiners);
        RejectTwice();
        Assert.All(joiners, joiner => Assert.Equal(HostPhase.ShutOut, mesh.Cluster.Machine(joiner).Standing.Phase));

        void RejectTwice()
        {
            for (int round = 0; round < 2; round++)
            {
                mesh.Pass(15);
                Array.ForEach(joiners, joiner => mesh.Cluster.Machine(joiner).Refused(mesh.Cluster.Now, mesh.Cluster.Nodes[0]));
            }
        }
    }

    [Fact]
    public void A_host_that_was_off_returns_after_any_number_of_removals()
    {
        LockoutMesh mesh = new(3);
        AdmissionToken token = mesh.Token(0);
        mesh.Cluster.Stop(1);
        for (int round = 0; round < 3 * Keyring.KeysMax; round++)
        {
            int guest = mesh.Join(2, token);
            mesh.Pass(3);
            mesh.Cluster.Stop(guest);
            mesh.Remove(2, guest);
            mesh.Pass(8);
        }

        Assert.Equal(3u * Keyring.KeysMax, mesh.Report(0).Key.Lockouts);
        mesh.Boot(1);
        mesh.Pass(20);
        Assert.True(mesh.HaveOneKey(0, 1, 2));
    }

    [Fact]
    public void A_host_that_was_off_returns_although_a_host_that_it_never_met_made_the_key()
    {
        LockoutMesh mesh = new(5);
        mesh.Cluster.Stop(1);
        int newcomer = mesh.Join(0, mesh.Token(0));
        mesh.Pass(3);
        mesh.Cluster.Stop(4);
        mesh.Remove(0, 4);
        Array.ForEach([0, 2, 3], mesh.Cluster.Stop);
        mesh.Pass(20);
        Assert.Equal(mesh.Cluster.Nodes[newcomer], mesh.Cluster.News(newcomer)?.By);

        Array.ForEach([0, 2, 3], mesh.Boot);
        mesh.Pass(30);
        mesh.Boot(1);
        mesh.Pass(20);
        Assert.True(mesh.HaveOneKey(0, 1, 2, 3, newcomer));
    }

    [Fact]
    public void Of_the_hosts_that_joined_beyond_a_partition_only_those_with_a_valid_token_get_the_key()
    {
        LockoutMesh mesh = new(5);
        (AdmissionToken good, AdmissionToken stolen) = (mesh.Token(0), mesh.Token(4));
        mesh.Cluster.Stop(4);
        mesh.Cluster.CutBetween([0, 1, 2], [3]);
        mesh.Remove(0, 4);
        mesh.Pass(10);
        (int honest, int thief) = (mesh.Join(3, good), mesh.Join(3, stolen));
        mesh.Cluster.Heal();
        mesh.Pass(40);

        Assert.True(mesh.HaveOneKey(0, 1, 2, 3, honest));
        Assert.False(mesh.ListensTo(3, thief));
    }

    [Fact]
    public void A_token_ends_when_it_is_revoked_or_an_operator_rotates_but_not_when_its_host_leaves()
    {
        LockoutMesh mesh = new(3);
        (AdmissionToken revoked, AdmissionToken left) = (mesh.Token(0), mesh.Token(2));
        mesh.Cluster.Ask<Acknowledged>(1, new RevokeToken(revoked.Id));
        mesh.Cluster.Send(2, LeaveMesh.Instance);
        mesh.Pass(10);
        mesh.Cluster.Stop(2);
        AdmissionToken next = mesh.Token(0);
        int joiner = mesh.Join(1, left);
        Assert.Equal((false, true, true), (mesh.Admits(joiner, revoked), mesh.Admits(joiner, next), mesh.Admits(joiner, left)));

        mesh.Cluster.Ask<KeyReport>(1, RotateKey.Instance);
        mesh.Pass(10);
        Assert.Empty(mesh.Report(0).Admission!.Tokens);
        Assert.True(mesh.Admits(joiner, mesh.Token(0)));
    }

    [Fact]
    public void The_removal_names_the_hosts_that_it_let_in()
    {
        LockoutMesh mesh = new(3);
        mesh.Join(0, mesh.Token(2));
        mesh.Pass(3);
        mesh.Cluster.Stop(2);
        long removal = mesh.Remove(0, 2);
        mesh.Pass(5);
        Assert.Contains("host3 let in host4", Assert.IsType<NodesRemoved>(mesh.Cluster.Answer(removal)).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_shared_secret_on_a_removed_host_is_a_problem_until_it_is_replaced_or_accepted(bool replaces)
    {
        LockoutMesh mesh = new(3);
        Assert.All([0, 1, 2], host => mesh.Cluster.Ask<Acknowledged>(host, new UseSecretFile(Shared, IsShared: true)));
        mesh.Cluster.Stop(0);
        mesh.Remove(1, 0);
        mesh.Pass(10);
        Assert.Equal(KeyProblems.RemovedHasSecret, mesh.Report(2).Exposures.Single().Type);
        mesh.Cluster.Ask<Refused>(1, new UseSecretFile(Shared, IsShared: true, Replaces: true));

        AdmissionToken fresh = AdmissionToken.OfShared(Shared.Channel);
        mesh.Cluster.Ask<Acknowledged>(1, replaces ? new UseSecretFile(fresh, IsShared: true, Replaces: true) : new AcceptSecretFile());
        mesh.Cluster.Ask<Acknowledged>(2, new UseSecretFile(Shared, IsShared: true));
        Assert.Empty(mesh.Report(2).Exposures);
        Assert.Equal((!replaces, replaces), (mesh.Admits(2, Shared), mesh.Admits(2, fresh)));
    }

    [Fact]
    public void A_shared_secret_is_a_problem_already_while_the_removal_has_no_majority()
    {
        LockoutMesh mesh = new(3);
        Assert.All([0, 1, 2], host => mesh.Cluster.Ask<Acknowledged>(host, new UseSecretFile(Shared, IsShared: true)));
        Array.ForEach([0, 2], mesh.Cluster.Stop);
        mesh.Remove(1, 0, assertOff: false, force: true);
        mesh.Pass(20);

        Assert.False(mesh.HasHeard(1, 0));
        Assert.Equal(KeyProblems.RemovedHasSecret, mesh.Report(1).Exposures.Single().Type);
        mesh.Cluster.Ask<Refused>(1, new UseSecretFile(Shared, IsShared: true, Replaces: true));
        mesh.Cluster.Ask<Acknowledged>(1, new UseSecretFile(AdmissionToken.OfShared(Shared.Channel), IsShared: true, Replaces: true));
        Assert.Empty(mesh.Report(1).Exposures);
    }

    [Fact]
    public void A_removal_ends_a_token_that_is_the_key()
    {
        LockoutMesh mesh = new(4, new MeshSettings { FoundsWithLockout = false });
        mesh.Pass(30);
        mesh.Cluster.Ask<Refused>(0, new GetOwnToken());

        mesh.Cluster.Stop(3);
        mesh.Remove(1, 3);
        mesh.Pass(10);

        Assert.All([0, 1, 2], host => Assert.False(mesh.ListensTo(host, 3)));
        Assert.True(mesh.HaveOneKey(0, 1, 2));
        Assert.Empty(mesh.Report(0).Exposures);
        Assert.True(mesh.Admits(2, mesh.Token(0)));
    }

    [Fact]
    public void A_mesh_whose_bootstrap_secret_is_its_key_has_a_problem_until_it_is_upgraded()
    {
        LockoutMesh mesh = new(4, new MeshSettings { FoundsWithLockout = false, HasBootstrapSecret = true });
        mesh.Cluster.Stop(3);
        mesh.Remove(0, 3);
        mesh.Pass(10);
        Assert.Equal((KeyProblems.RemovedHasKey, true), (mesh.Report(1).Exposures.Single().Type, mesh.ListensTo(1, 3)));
        mesh.Cluster.Ask<Refused>(0, new GetOwnToken());

        mesh.Cluster.Ask<KeyReport>(1, new UpgradeTokens());
        mesh.Pass(10);
        Assert.Empty(mesh.Report(0).Exposures);
        mesh.Cluster.Stop(2);
        mesh.Remove(0, 2);
        mesh.Pass(10);
        Assert.Equal((false, false, true), (mesh.ListensTo(1, 3), mesh.ListensTo(1, 2), mesh.Admits(1, mesh.Token(0))));
    }
}
