namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>An encrypted network is made only on a host that can encrypt.</summary>
public sealed class Encrypted_networks
{
    private static readonly ImmutableSortedDictionary<string, string> s_encrypted = StateMachineCluster.NoOptions.Add("encrypted", "");

    private readonly StateMachineCluster _cluster = new(2);

    [Fact]
    public void An_encrypted_network_needs_a_host_that_can_encrypt()
    {
        Assert.Contains("does not know yet", Refusal(0), StringComparison.Ordinal);

        Describe(0, "the kernel has no WireGuard");
        Describe(1);
        Assert.Equal("an encrypted network is not possible on this host: the kernel has no WireGuard", Refusal(0));
        NetworkId made = _cluster.Ask<NetworkBound>(1, Create()).Network;
        Assert.True(_cluster.Machine(0).View.Networks[made].IsEncrypted);
    }

    [Fact]
    public void One_that_is_made_when_a_host_has_just_started_waits_for_its_tunnel_record()
    {
        long request = _cluster.Send(0, Create());
        Assert.Null(_cluster.Answer(request));
        Describe(0);
        _cluster.Pass(TimeSpan.FromMilliseconds(200));
        Assert.IsType<NetworkBound>(_cluster.Answer(request));
    }

    [Fact]
    public void Docker_makes_them_the_same_way()
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("", "", StateMachineCluster.NoOptions, V6: false));
        BindNetwork bind = new("engine", pool.Subnet, pool.Gateway, Internal: false, s_encrypted);
        Assert.Contains("does not know yet", Refusal(0, bind), StringComparison.Ordinal);

        Describe(0);
        Describe(1);
        _cluster.Ask<NetworkBound>(0, bind);
        NetworkId made = _cluster.Ask<NetworkBound>(0, new NameNetwork("engine", "demo", StateMachineCluster.NoOptions, NetworkTraits.Attachable)).Network;
        Assert.Equal(NetworkTraits.Attachable | NetworkTraits.Encrypted | NetworkTraits.AnySubnet, _cluster.Machine(1).View.Networks[made].Record.Traits);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void None_loses_its_name_or_its_subnet_to_one_in_clear(int encrypting)
    {
        Describe(0);
        Describe(1);
        _cluster.Ask<NetworkBound>(1, Create() with { Name = "earlier" });
        _cluster.Pass(TimeSpan.FromSeconds(2));
        _cluster.CutBetween([0], [1]);
        NetworkId[] made =
        [
            .. Enumerable.Range(0, 2).Select(host =>
                _cluster.Ask<NetworkBound>(host, Create(value: host == encrypting ? "true" : "false") with { Subnet = "172.30.0.0/24" }).Network),
        ];
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(10));

        foreach (MeshView view in new[] { _cluster.Machine(0).View, _cluster.Machine(1).View })
        {
            Assert.All(made, id => Assert.Equal(id != made[encrypting], view.Networks[id].NameLoses));
            Assert.Equal(2, view.Conflicts.Count(conflict => conflict.Message.Contains($" on host{2 - encrypting}", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public void A_host_may_make_no_others()
    {
        StateMachineCluster cluster = new(1, new() { EncryptsAll = true });
        cluster.Ask<Acknowledged>(0, new DescribeTunnel(new(null, 7949, "")));
        Assert.Contains("leave out -o encrypted=false", cluster.Ask<Refused>(0, Create("encrypted", "false")).Reason, StringComparison.Ordinal);
        Assert.Contains("leave out -o mode", cluster.Ask<Refused>(0, Create("mode", "direct")).Reason, StringComparison.Ordinal);
        NetworkId made = cluster.Ask<NetworkBound>(0, Create("mtu", "1300")).Network;
        Assert.True(cluster.Machine(0).View.Networks[made].IsEncrypted);
    }

    private static CreateNetwork Create(string option = "encrypted", string value = "") =>
        new("demo", "", Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions.Add(option, value));

    private string Refusal(int index) => Refusal(index, Create());

    /// <summary>Comes when nothing more is to be heard.</summary>
    private string Refusal(int index, IMeshRequest asked)
    {
        long request = _cluster.Send(index, asked);
        _cluster.Pass(TimeSpan.FromSeconds(3));
        return Assert.IsType<Refused>(_cluster.Answer(request)).Reason;
    }

    private void Describe(int index, string error = "") => _cluster.Ask<Acknowledged>(index, new DescribeTunnel(new(null, 7949, error)));
}
