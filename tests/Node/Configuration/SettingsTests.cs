using Akka.Event;
using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Transport;

namespace MeshNet.Node.Tests.Configuration;

public sealed class SettingsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mn-settings-").FullName;

    private string ConfigFile => Path.Combine(_folder, "meshnet.conf");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_file_lies_over_the_reference_and_the_command_line_over_both()
    {
        MeshNetSettings settings = Load(
            "meshnet { gossip-port = 1000, log-level = debug, membership.probe-interval = 1s, state-dir = /file }",
            new SettingOverride("state-dir", "/first", "--state-dir"),
            new SettingOverride("state-dir", "/second", "--state-dir"));

        Assert.Equal((1000, 7948, LogLevel.DebugLevel), (settings.GossipPort, settings.VxlanPort, settings.LogLevel));
        Assert.Equal(("/second", TimeSpan.FromSeconds(1)), (settings.StateDirectory, settings.Membership.ProbeInterval));
    }

    [Theory]
    [InlineData("", 1232)]
    [InlineData("meshnet.membership.news-bytes = 1200", 1332)]
    public void Datagrams_fit_the_smallest_IPv6_path_unless_more_updates_must_fit_them(string setting, int bytes) => Assert.Equal(bytes, Load(setting).DatagramBytesMax);

    [Fact]
    public void The_docker_api_follows_the_run_directory() => Assert.Equal("/run/two/docker-api/docker.sock", Load("meshnet.run-dir = /run/two").DockerApi.Socket);

    [Theory]
    [InlineData("socket = /var/run/docker.sock", "a directory of its own")]
    [InlineData("socket = /run/meshnet/docker.sock", "a directory of its own")]
    [InlineData("socket = /run/api/", "not of its directory")]
    [InlineData("label-prefixes = [\"\"]", "none empty")]
    [InlineData("label-prefixes = [\"traefik.*\"]", "with a *")]
    public void A_docker_api_setting_that_would_expose_or_lose_something_is_refused(string setting, string message) =>
        Assert.Contains(message, Assert.Throws<HoconException>(() => Load($"meshnet.docker-api.{setting}")).Message, StringComparison.Ordinal);

    [Fact]
    public void The_file_may_refer_to_the_reference()
    {
        MeshNetSettings settings = Load("meshnet.vxlan-port = ${meshnet.management.port}");

        Assert.Equal(8558, settings.VxlanPort);
    }

    [Fact]
    public void Other_roots_than_ours_are_nobodys_business()
    {
        Assert.Equal(5, Load("akka.loglevel = DEBUG, port = 5, meshnet.gossip-port = ${port}").GossipPort);
    }

    [Theory]
    [InlineData("advertise = \"2001:db8::1\"", "[::]:7947")]
    [InlineData("advertise = 10.1.2.3", "0.0.0.0:7947")]
    [InlineData("listen-address = 10.1.2.3, gossip-port = 5", "10.1.2.3:5")]
    public void Gossip_listens_in_the_family_in_which_the_node_is_reached(string setting, string listen) =>
        Assert.Equal(listen, Load($"meshnet {{ {setting} }}").Packets.Listen.ToString());

    [Theory]
    [InlineData("", true)]
    [InlineData("0.0.0.0", false)]
    public async Task Gossip_listens_on_ipv6_too_unless_an_ipv4_address_is_set(string listen, bool acceptsIpv6)
    {
        PacketNetworkOptions options = Load($"meshnet.listen-address = \"{listen}\"").Packets;
        await using SocketPacketNetwork network = new(options with { Listen = new(options.Listen.Address, 0) });
        using TcpClient client = new(AddressFamily.InterNetworkV6);

        Exception? refusal = await Record.ExceptionAsync(() => client.ConnectAsync(IPAddress.IPv6Loopback, network.LocalEndPoint.Port));

        Assert.Equal(acceptsIpv6, refusal is null);
    }

    [Fact]
    public void Resolvers_have_a_port_or_that_of_dns()
    {
        MeshNetSettings settings = Load("meshnet.dns.upstreams = [10.0.0.1, \"10.0.0.2:5353\", \"2001:db8::1\", \"[2001:db8::2]:54\"]");

        Assert.Equal(
            ["10.0.0.1:53", "10.0.0.2:5353", "[2001:db8::1]:53", "[2001:db8::2]:54"],
            settings.Dns.Upstreams.Select(upstream => upstream.ToString()));
    }

    [Theory]
    [InlineData("gossip-port = 70000", 15, "gossip-port is '70000'; it must be 1 to 65535")]
    [InlineData("gossip-port = http", 15, "gossip-port is 'http', but must be a whole number")]
    [InlineData("gossip-port = null", 15, "gossip-port is null, but must be a whole number")]
    [InlineData("vxlan-port = 7947", 14, "vxlan-port is '7947'; it must be different from gossip-port, which is 7947")]
    [InlineData("advertise = 10.0.0.0/33", 13, "advertise is '10.0.0.0/33'; it must be an IPv4 or IPv6 address, an interface, a subnet in CIDR notation, or nothing")]
    [InlineData("advertise = 10.1", 13, "advertise is '10.1'; it must be an IPv4 or IPv6 address, an interface, a subnet in CIDR notation, or nothing")]
    [InlineData("host-name = \"a b\"", 13, "host-name is 'a b'; it must be a name of up to 64 letters, digits, '-', '_' and '.' that begins with a letter or a digit")]
    [InlineData("advertise-external = \"::1\"", 22, "advertise-external is '::1'; it must be an IPv4 address or a DNS name, without a port: IPv6 needs no NAT")]
    [InlineData("state-dir = here", 13, "state-dir is 'here'; it must be an absolute path")]
    [InlineData("log-level = loud", 13, "log-level is 'loud'; it must be debug or info or warning or error")]
    [InlineData("membership.probe-interval = 1ms", 29, "membership.probe-interval is '1ms'; it must be 50 ms to 1 min")]
    [InlineData("membership.probe-interval = infinite", 29, "membership.probe-interval is 'infinite', but must be a duration")]
    [InlineData("membership.probe-timeout = 199ms", 28, "membership.probe-timeout is '199ms'; it must be 200 ms to 1 min")]
    [InlineData("membership.probe-timeout = 1s", 28, "membership.probe-timeout is '1s'; it must be less than probe-interval, which is 500ms")]
    [InlineData("membership.join-retry = 9s", 25, "membership.join-retry is '9s'; it must be less than join-timeout, which is 5s")]
    [InlineData("membership.sync-interval-max = 1s", 32, "membership.sync-interval-max is '1s'; it must be at least sync-interval, which is 2s")]
    [InlineData("gossip.datagram-bytes = 1200", 25, "gossip.datagram-bytes is '1200'; it must be at least 132 more than membership.news-bytes, which is 1100")]
    [InlineData("address-space.automatic-pool = \"\"", 32, "address-space.automatic-pool is ''; it must be an IPv4 subnet")]
    [InlineData("address-space.automatic-pool = 10.0.0.1/8", 32, "address-space.automatic-pool is '10.0.0.1/8'; it must be an IPv4 subnet from /8 to /25")]
    [InlineData("address-space.automatic-prefix = 30", 34, "address-space.automatic-prefix is '30'; it must be 12 to 29")]
    [InlineData("driver.underlay-mtu = 576", 23, "driver.underlay-mtu is '576'; it must be 0 or 750 to 65535")]
    [InlineData("driver.retry-delay-max = 50ms", 26, "driver.retry-delay-max is '50ms'; it must be at least retry-delay-min, which is 100ms")]
    [InlineData("dns.fail-open = 1s", 17, "dns.fail-open is '1s'; it must be at least twice alive-interval, which is 1s")]
    [InlineData("dns.upstreams = [10.0.0.1, x]", 17, "dns.upstreams is [\"10.0.0.1\",\"x\"]; it must be a list of addresses, with or without port, which 'x' is not")]
    [InlineData("egress.gateway = swarm", 18, "egress.gateway is 'swarm'; it must be docker or meshnet")]
    [InlineData("egress.meshnet-gwbridge-subnet = 10.9.0.0/16", 34, "egress.meshnet-gwbridge-subnet is '10.9.0.0/16'; it must be a subnet outside address-space.automatic-pool")]
    [InlineData("management.host = \"\"", 19, "management.host is ''; it must be an IPv4 or IPv6 address")]
    [InlineData("management.port = 7947", 19, "management.port is '7947'; it must be different from gossip-port, which is 7947")]
    [InlineData("management.token = secret", 20, "management.token has 6 characters; it must have at least 16")]
    [InlineData("management.read-only = false", 24, "management.read-only is 'false'; it must be true as long as there is no meshnet.management.token")]
    [InlineData("management.base-path = \"a b\"", 24, "management.base-path is 'a b'; it must be letters, digits, and - . _ ~ between slashes")]
    [InlineData("management.certificate = /one.pem", 26, "management.certificate is '/one.pem'; it must be given together with meshnet.management.key")]
    [InlineData("address-space.hold-time = 30", 27, "address-space.hold-time is '30'; it must be given with its unit, such as 500ms, 2s or 1h")]
    [InlineData("membership = 5", 14, "membership is \"5\"; it must be a section: meshnet.membership { … }")]
    [InlineData("gossip-port = 7948", 15, "vxlan-port is '7948'; it must be different from gossip-port, which is 7948")]
    [InlineData("membership.probe-interval = 250ms", 29, "membership.probe-timeout is '300ms'; it must be less than probe-interval, which is 250ms")]
    [InlineData("gossip-prot = 1", 15, null)]
    public void A_value_that_cannot_be_is_told_with_file_line_column_key_and_what_is_allowed(string setting, int column, string? sentence)
    {
        HoconException failure = Assert.ThrowsAny<HoconException>(() => Load($"# mine\nmeshnet.{setting}"));

        string expected = sentence is null
            ? "there is no setting meshnet.gossip-prot: did you mean meshnet.gossip-port?"
            : $"meshnet.{sentence}";
        Assert.StartsWith($"{ConfigFile}:2:{column + "meshnet.".Length}: {expected}", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("log-level = debug", "log-level: did you mean meshnet.log-level?")]
    [InlineData("dns { ttl = 1s }", "dns.ttl: did you mean meshnet.dns.ttl?")]
    [InlineData("gosip_port = 1", "gosip_port: did you mean meshnet.gossip-port?")]
    [InlineData("meshnt.membership.probe-interval = 1s", "meshnt.membership.probe-interval: did you mean meshnet.membership.probe-interval?")]
    public void A_setting_outside_of_our_root_is_not_ignored(string text, string sentence) => Assert.StartsWith(
        $"{ConfigFile}:1:{text.LastIndexOf(' ', text.TrimEnd('}', ' ').Length - 1) + 2}: there is no setting {sentence}",
        Assert.ThrowsAny<HoconException>(() => Load(text)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_timer_may_be_switched_off_without_a_unit() =>
        Assert.Equal(TimeSpan.Zero, Load("meshnet.driver.start-timeout = 0").Driver.StartTimeout);

    [Fact]
    public void A_token_is_never_printed()
    {
        MeshNetSettings settings = Load("meshnet.management { read-only = false, token = 0123456789abcdef }");

        Assert.Equal((false, "0123456789abcdef"), (settings.Management.IsReadOnly, settings.Management.Token));
        Assert.DoesNotContain("0123456789abcdef", settings.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("hosts/one", "/hosts/one")]
    [InlineData("/hosts/one/", "/hosts/one")]
    public void A_base_path_may_have_its_slashes_or_not(string written, string read) =>
        Assert.Equal(read, Load($"meshnet.management.base-path = \"{written}\"").Management.BasePath);

    [Fact]
    public void A_listen_address_of_another_family_is_refused()
    {
        HoconException failure = Assert.ThrowsAny<HoconException>(() => Load("meshnet { advertise = 10.0.0.1, listen-address = \"::1\" }"));

        Assert.EndsWith("it must be an address of the same family as advertise, which is 10.0.0.1", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_wrong_command_line_option_is_named()
    {
        HoconException failure = Assert.ThrowsAny<HoconException>(() => Load("", new SettingOverride("state-dir", "x", "--state-dir")));

        Assert.Equal("--state-dir: meshnet.state-dir is 'x'; it must be an absolute path", failure.Message);
    }

    [Fact]
    public void A_file_that_is_named_must_be_there_and_be_well_formed()
    {
        Assert.Contains("the file cannot be read",
            Assert.ThrowsAny<HoconException>(() => SettingsLoader.Load(Path.Combine(_folder, "none.conf"))).Message,
            StringComparison.Ordinal);
        Assert.StartsWith($"{ConfigFile}:2:3: the brace that opens here is not closed",
            Assert.ThrowsAny<HoconException>(() => Load("meshnet.gossip-port = 1\na {")).Message, StringComparison.Ordinal);
    }

    private MeshNetSettings Load(string text, params SettingOverride[] overrides)
    {
        File.WriteAllText(ConfigFile, text);
        return SettingsLoader.Load(ConfigFile, overrides);
    }
}
