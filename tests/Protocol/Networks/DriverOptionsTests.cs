using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Tests.Networks;

public sealed class DriverOptionsTests
{
    [Theory]
    [InlineData("mtu", "1400", 1400, false, false, EndpointMode.All)]
    [InlineData("com.docker.network.driver.mtu", "576", 576, false, false, EndpointMode.All)]
    [InlineData("multicast", "", 0, true, false, EndpointMode.All)]
    [InlineData("meshnet.multicast", "true", 0, true, false, EndpointMode.All)]
    [InlineData("multicast", "false", 0, false, false, EndpointMode.All)]
    [InlineData("spoofing", "allow", 0, false, true, EndpointMode.All)]
    [InlineData("meshnet.spoofing", "deny", 0, false, false, EndpointMode.All)]
    [InlineData("endpoint-mode", "one", 0, false, false, EndpointMode.One)]
    [InlineData("meshnet.endpoint-mode", "dnsrr", 0, false, false, EndpointMode.All)]
    public void An_option_counts_in_its_short_and_in_its_long_spelling(
        string name, string value, int mtu, bool multicast, bool spoofing, EndpointMode mode)
    {
        Assert.Null(DriverOptionRules.Check(Of((name, value))));
        Assert.Equal(new DriverOptions(mtu, multicast, spoofing, mode, Icc: true, NetworkMode.Vxlan, Encrypted: null), DriverOptions.Of(Of((name, value))));
    }

    [Theory]
    [InlineData("encrypted", "false")]
    [InlineData("icc", "true")]
    [InlineData("com.docker.network.bridge.enable_icc", "1")]
    [InlineData("com.docker.network.bridge.enable_ip_masquerade", "true")]
    [InlineData("com.docker.network.bridge.host_binding_ipv4", "0.0.0.0")]
    [InlineData("com.docker.network.bridge.gateway_mode_ipv4", "nat")]
    public void An_option_that_asks_for_what_is_so_anyway_is_taken(string name, string value) => Assert.Null(DriverOptionRules.Check(Of((name, value))));

    [Theory]
    [InlineData("encrypted", "always", "true or false")]
    [InlineData("icc", "", "true or false")]
    [InlineData("icc", "never", "true or false")]
    [InlineData("vni", "51", "assigns VNIs itself")]
    [InlineData("com.docker.network.bridge.inhibit_ipv4", "true", "-o egress=none")]
    [InlineData("com.docker.network.bridge.enable_ip_masquerade", "false", "-o egress=none")]
    [InlineData("com.docker.network.bridge.enable-icc", "false", "did you mean icc?")]
    [InlineData("meshnet.allow", "from:web", "-o icc=false")]
    [InlineData("com.docker.network.bridge.host_binding_ipv4", "127.0.0.1", "-p ADDRESS:PORT:PORT")]
    [InlineData("parent", "eth0", "macvlan")]
    [InlineData("meshnet.network", "1", "not an option for users")]
    [InlineData("mut", "1400", "did you mean mtu?")]
    [InlineData("MTU", "1400", "did you mean mtu?")]
    [InlineData("com.docker.network.driver.mut", "1400", "did you mean com.docker.network.driver.mtu?")]
    [InlineData("encrypt", "true", "did you mean encrypted?")]
    [InlineData("meshnet.netwrk", "1", "it is not an option for users: leave it out")]
    [InlineData("vxlanid_list", "51", "assigns VNIs itself")]
    [InlineData("spoof", "allow", "did you mean spoofing?")]
    [InlineData("colour", "blue", "The options are mtu, multicast, spoofing, endpoint-mode, icc, mode, encrypted, names")]
    [InlineData("", "", "The options are mtu, multicast, spoofing, endpoint-mode, icc, mode, encrypted, names")]
    [InlineData("mtu", "575", "from 576 to 65485")]
    [InlineData("mtu", "", "from 576 to 65485")]
    [InlineData("com.docker.network.driver.mtu", "1400 ", "from 576 to 65485")]
    [InlineData("multicast", "perhaps", "true or false")]
    [InlineData("spoofing", "yes", "allow or deny")]
    [InlineData("endpoint-mode", "vip", "dnsrr or one")]
    [InlineData("mode", "host-gw", "vxlan, direct or routed")]
    [InlineData("egress", "internet, 10.0.0.0/33", "the entry '10.0.0.0/33' is invalid: give none, or")]
    public void An_option_that_cannot_be_kept_is_refused_with_what_to_do(string name, string value, string words) =>
        Assert.Contains(words, DriverOptionRules.Check(Of((name, value))), StringComparison.Ordinal);

    [Fact]
    public void An_internal_network_cannot_have_an_egress_list() => Assert.Contains(
        "--internal", DriverOptionRules.Check(Of(("egress", "internet")), isInternal: true), StringComparison.Ordinal);

    [Theory]
    [InlineData("mode", "direct", true)]
    [InlineData("meshnet.mode", "direct", true)]
    [InlineData("mode", "vxlan", false)]
    public void Packets_go_without_vxlan_only_where_that_is_asked_for(string name, string value, bool isDirect)
    {
        Assert.Null(DriverOptionRules.Check(Of((name, value))));
        Assert.Equal(isDirect, DriverOptions.Of(Of((name, value))).IsDirect);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("true", true)]
    [InlineData("false", false)]
    public void Encryption_is_asked_for_as_of_dockers_overlay(string value, bool isEncrypted)
    {
        Assert.Null(DriverOptionRules.Check(Of(("encrypted", value))));
        Assert.Equal(isEncrypted, DriverOptions.Of(Of(("encrypted", value))).Encrypted);
    }

    [Theory]
    [InlineData("direct")]
    [InlineData("routed")]
    public void What_travels_in_clear_cannot_be_encrypted(string mode) =>
        Assert.Contains("sent unencrypted", DriverOptionRules.Check(Of(("mode", mode), ("encrypted", ""))), StringComparison.Ordinal);

    [Fact]
    public void Direct_mode_and_floating_addresses_exclude_each_other() =>
        Assert.Contains("Leave out -o mode", DriverOptionRules.Check(Of(("mode", "direct"), ("spoofing", "allow"))), StringComparison.Ordinal);

    [Fact]
    public void A_network_that_is_reached_from_outside_has_a_way_there_and_containers_that_are_who_they_say()
    {
        Assert.True(DriverOptions.Of(Of(("mode", "routed"))) is { IsRouted: true, IsDirect: true });
        Assert.Null(DriverOptionRules.Check(Of(("mode", "routed"))));
        Assert.Contains("-o mode=routed is not possible with -o spoofing=allow", DriverOptionRules.Check(Of(("mode", "routed"), ("spoofing", "allow"))), StringComparison.Ordinal);
        Assert.Contains("--internal", DriverOptionRules.Check(Of(("mode", "routed")), isInternal: true), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("icc", "false", false)]
    [InlineData("icc", "true", true)]
    [InlineData("com.docker.network.bridge.enable_icc", "false", false)]
    [InlineData("com.docker.network.bridge.enable_icc", "1", true)]
    public void Containers_are_closed_to_each_other_in_Dockers_words(string name, string value, bool isOpen)
    {
        Assert.Null(DriverOptionRules.Check(Of((name, value))));
        Assert.Equal(isOpen, DriverOptions.Of(Of((name, value))).Icc);
    }

    [Fact]
    public void Nobody_is_told_apart_where_everybody_may_speak_for_anybody() =>
        Assert.Contains("Leave out -o spoofing", DriverOptionRules.Check(Of(("icc", "false"), ("spoofing", "allow"))), StringComparison.Ordinal);

    /// <summary>A host of an earlier version would ignore <c>icc=no</c>, and leave the network open.</summary>
    [Theory]
    [InlineData("multicast", "yes", "true")]
    [InlineData("icc", "No", "false")]
    [InlineData("encrypted", "ON", "true")]
    [InlineData("mode", "Direct", "direct")]
    [InlineData("mtu", " 1400", "1400")]
    [InlineData("icc", "0", "0")]
    [InlineData("icc", "", "")]
    [InlineData("spoofing", "yes", "yes")]
    public void A_value_as_people_type_it_is_stored_as_every_version_reads_it(string name, string typed, string stored) =>
        Assert.Equal(stored, new CreateNetwork("demo", "", Internal: false, Of(), Of((name, typed))).Options[name]);

    [Fact]
    public void One_option_in_both_spellings_is_refused() =>
        Assert.Contains("are one option", DriverOptionRules.Check(Of(("mtu", "1400"), ("com.docker.network.driver.mtu", "1300"))), StringComparison.Ordinal);

    [Fact]
    public void A_name_of_any_length_is_answered() =>
        Assert.Contains("is not an option", DriverOptionRules.Check(Of((new string('m', 1_000_000), ""))), StringComparison.Ordinal);

    [Fact]
    public void What_another_version_let_pass_is_left_alone() =>
        Assert.Equal(new DriverOptions(0, false, false, EndpointMode.All, Icc: true, NetworkMode.Vxlan, Encrypted: null), DriverOptions.Of(Of(("mtu", "nine"), ("colour", "blue"), ("multicast", "perhaps"))));

    [Theory]
    [InlineData("demo")]
    [InlineData("my-app_default.2")]
    [InlineData("two words")]
    [InlineData("grün")]
    [InlineData("...")]
    public void A_name_that_a_path_can_hold_is_taken(string name) => Assert.Null(NetworkName.Check(name));

    [Theory]
    [InlineData("")]
    [InlineData("bad/name")]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData("what?")]
    [InlineData("100%")]
    [InlineData("a#b")]
    [InlineData(" demo")]
    [InlineData("demo\n")]
    public void A_name_that_a_path_cannot_hold_is_refused(string name) => Assert.NotNull(NetworkName.Check(name));

    private static ImmutableSortedDictionary<string, string> Of(params (string Name, string Value)[] options) =>
        options.ToImmutableSortedDictionary(option => option.Name, option => option.Value, StringComparer.Ordinal);
}
