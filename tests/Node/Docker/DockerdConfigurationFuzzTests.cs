using System.Text;
using MeshNet.Node.Docker;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Docker;

public sealed class DockerdConfigurationFuzzTests
{
    private const string Sound = """{ "ip6tables": true, "iptables": false, "log-opts": { "userland-proxy": false } }""";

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
}
