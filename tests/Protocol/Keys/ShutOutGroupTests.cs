using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>Two voters that reach only each other.</summary>
public sealed class ShutOutGroupTests
{
    private readonly LockoutMesh _mesh = new(5);
    private int _observer;

    private HostPhase Phase => _mesh.Cluster.Machine(_observer).Standing.Phase;

    [Fact]
    public void A_group_that_more_members_reject_is_shut_out_until_it_reaches_them_again()
    {
        Split();
        RejectTwice(2, 3, 4);
        Assert.Equal(HostPhase.ShutOut, Phase);
        Assert.Equal(KeyProblems.LeftOut, _mesh.Report(0).Error?.Type);
        // Not its name, which a replacement may have by now.
        Assert.Contains($"--replace {_mesh.Cluster.Nodes[0].ToShortString()}", $"{_mesh.Report(0).Error}");

        _mesh.Cluster.Heal();
        _mesh.Pass(2);
        Assert.Equal(HostPhase.Member, Phase);
    }

    [Fact]
    public void A_few_members_that_were_reset_do_not_shut_out_the_group()
    {
        Split();
        RejectTwice(2, 3);
        Assert.Equal(HostPhase.Member, Phase);
    }

    [Fact]
    public void Old_rejects_do_not_add_up()
    {
        Split();
        RejectTwice(2, 3);
        _mesh.Pass(60);
        RejectTwice(4);
        Assert.Equal(HostPhase.Member, Phase);
    }

    [Fact]
    public void Rejects_in_the_name_of_reachable_members_do_not_count()
    {
        RejectTwice(1, 2, 3, 4);
        Assert.Equal(HostPhase.Member, Phase);
    }

    [Fact]
    public void Members_that_missed_the_groups_rotation_do_not_shut_it_out()
    {
        Split();
        _mesh.Cluster.Ask<KeyReport>(0, RotateKey.Instance);
        RejectTwice(2, 3, 4);
        Assert.Equal(HostPhase.Member, Phase);
    }

    [Fact]
    public void A_group_that_cannot_accept_a_strangers_key_is_shut_out()
    {
        Split();
        int stranger = _mesh.Join(2, _mesh.Token(2));
        _mesh.Pass(10);
        _mesh.Cluster.Ask<KeyReport>(stranger, RotateKey.Instance);
        _mesh.Cluster.Machine(0).Receive(_mesh.Cluster.News(stranger)!, isRetired: false, _mesh.Cluster.Now);
        Assert.Equal(KeyProblems.UnknownMaker, _mesh.Report(0).Error?.Type);
        Assert.Equal(HostPhase.ShutOut, Phase);
    }

    [Fact]
    public void One_reject_is_enough_after_a_restart_if_the_senders_log_shows_a_newer_key()
    {
        AdmissionToken token = _mesh.Token(0);
        _mesh.Cluster.CutBetween([0, 1, 2, 3], [4]);
        int[] group = [_mesh.Join(0, token), _mesh.Join(0, token)];
        _mesh.Pass(15);
        Assert.Contains(_mesh.Cluster.Nodes[group[0]], _mesh.Cluster.Ask<EpochReport>(0, GetEpoch.Instance).Voters);
        _mesh.Cluster.Ask<KeyReport>(4, RotateKey.Instance);
        _mesh.Cluster.Heal();
        _mesh.Pass(15);
        Array.ForEach(group, _mesh.Cluster.Stop);
        Array.ForEach(group, host => _mesh.Cluster.Start(_mesh.Cluster.Nodes[host]));
        _mesh.Cluster.CutBetween([0, 1, 2, 3, 4], group);

        _observer = group[0];
        RejectTwice(0);
        Assert.Equal(HostPhase.ShutOut, Phase);
    }

    private void Split() => _mesh.Cluster.CutBetween([0, 1], [2, 3, 4]);

    private void RejectTwice(params int[] senders)
    {
        for (int round = 0; round < 2; round++)
        {
            _mesh.Pass(15);
            foreach (int sender in senders)
            {
                _mesh.Cluster.Machine(_observer).Refused(_mesh.Cluster.Now, _mesh.Cluster.Nodes[sender]);
            }
        }
    }
}
