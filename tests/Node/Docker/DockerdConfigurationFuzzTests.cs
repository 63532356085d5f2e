using System.Text;
using MeshNet.Docker.Engine;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Docker;

public sealed class DockerdConfigurationFuzzTests
{
    private const string Sound = """{ "ip6tables": true, "iptables": false, "log-opts": { "userland-proxy": false } }""";
    private const string Pools = """{ "default-address-pools": [{ "base": "10.200.0.1/16", "size": 24 }, { "base": "fd00::/48", "size": 64 }] }""";

    [Theory]
    [InlineData("dockerd", "", true)]
    [InlineData("dockerd", Sound, false)]
    [InlineData("dockerd --iptables=False", "{}", false)]
    [InlineData("dockerd --iptables --ip6tables=false", "", true)]
    public void A_switch_is_on_unless_a_flag_or_the_file_turns_it_off(string command, string file, bool isOn) =>
        Assert.Equal(isOn, new DockerdConfiguration(command.Split(' '), file).IsOn("iptables"));

    [Fact]
    public void A_damaged_file_turns_off_only_what_it_names()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string text = Encoding.UTF8.GetString(Fuzz.Damage(random, Encoding.UTF8.GetBytes(Sound)));
            Assert.True(new DockerdConfiguration([], text).IsOn("iptables") || text.Contains("\"iptables\"", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("dockerd", Sound, "")]
    [InlineData("dockerd", Pools, "10.200.0.0/16 24")]
    [InlineData("dockerd", """{"default-address-pools":[{"Size":26,"Base":"10.9.0.0/16"}]}""", "10.9.0.0/16 26")]
    [InlineData("dockerd --default-address-pool base=10.1.0.0/16,size=24 --default-address-pool=size=25,base=10.2.0.0/16", "", "10.1.0.0/16 24, 10.2.0.0/16 25")]
    public void The_IPv4_address_pools_are_read_from_flags_and_from_the_file(string command, string file, string pools) =>
        Assert.Equal(pools, string.Join(", ", new DockerdConfiguration(command.Split(' '), file).AddressPools.Select(pool => $"{pool.Base} {pool.Size}")));

    [Theory]
    [InlineData("dockerd", Sound, "")]
    [InlineData("dockerd", """{"default-network-opts":{"bridge":{"OPTION":"127.0.0.1"}}}""", "127.0.0.1")]
    [InlineData("dockerd", """{"default-network-opts":{"bridge":{"OPTION":"0.0.0.0"}}}""", "")]
    [InlineData("dockerd", """{"default-network-opts":{"overlay":{"OPTION":"127.0.0.1"},"bridge":7}}""", "")]
    [InlineData("dockerd --default-network-opt bridge=OPTION=10.0.0.1", "", "10.0.0.1")]
    public void The_default_address_of_ports_is_that_of_new_bridges(string command, string file, string address)
    {
        DockerdConfiguration configuration = new(WithOption(command).Split(' '), WithOption(file));

        Assert.Equal(address, $"{configuration.DefaultBinding}");

        static string WithOption(string text) =>
            text.Replace("OPTION", DockerdConfiguration.BindingOption, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_file_gives_only_address_pools_that_contain_their_subnets()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string text = Encoding.UTF8.GetString(Fuzz.Damage(random, Encoding.UTF8.GetBytes(Pools)));
            Assert.All(new DockerdConfiguration([], text).AddressPools, pool => Assert.True(pool.Base.Contains(pool.Subnets(fromEnd: true).First())));
        }
    }
}
