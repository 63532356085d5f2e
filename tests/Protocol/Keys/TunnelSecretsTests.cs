namespace MeshNet.Protocol.Tests.Keys;

/// <summary>Both ends of a tunnel have the same preshared key, also while one of the daemons is down (I3).</summary>
public sealed class TunnelSecretsTests
{
    private readonly LockoutMesh _mesh = new(3);

    public TunnelSecretsTests() => Array.ForEach([0, 1, 2], AddTunnel);

    [Fact]
    public void Each_pair_has_its_own_secret_which_outlives_rotations_and_restarts()
    {
        ClusterSecret inKernel = Secret(1, 0);
        _mesh.Cluster.Stop(1);
        Rotate();
        _mesh.Boot(0);

        Assert.Equal(inKernel, Secret(0, 1));
        Assert.NotEqual(inKernel, Secret(0, 2));
    }

    [Fact]
    public void A_host_that_a_rotation_shuts_out_loses_its_tunnels()
    {
        AdmissionToken token = _mesh.Token(0);
        _mesh.Cluster.CutBetween([0, 1], [2]);
        Rotate();
        int thief = _mesh.Join(2, token);
        AddTunnel(thief);
        Assert.Equal(Secret(thief, 2), Secret(2, thief));

        _mesh.Cluster.Heal();
        _mesh.Pass(30);
        Assert.Equal(MeshKey(0), Secret(2, thief));
        Assert.False(_mesh.ListensTo(2, thief));
    }

    private void AddTunnel(int host)
    {
        WireGuardKey key = new([(byte)host, .. new byte[WireGuardKey.Length - 1]]);
        _mesh.Cluster.Ask<Acknowledged>(host, new DescribeTunnel(new(key, 7949, "")));
    }

    private void Rotate()
    {
        _mesh.Cluster.Ask<KeyReport>(0, RotateKey.Instance);
        _mesh.Pass(10);
    }

    private ClusterSecret MeshKey(int host) => _mesh.Cluster.Machine(host).View.Secret!;

    private ClusterSecret Secret(int host, int peer) =>
        _mesh.Cluster.Machine(host).View.TunnelSecrets[_mesh.Cluster.Nodes[peer]];
}
