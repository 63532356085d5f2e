using Akka.Actor;
using Akka.Event;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Logging;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Daemon;

/// <summary>What SIGHUP does with a file that was changed.</summary>
public sealed class SettingsReloadTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _log = new();
    private readonly DaemonLog _lines;
    private readonly ActorSystem _system;
    private readonly List<MeshNetSettings> _applied = [];
    private AddressFamily? _listening = AddressFamily.InterNetwork;

    public SettingsReloadTests()
    {
        File.WriteAllText(ConfigFile, "meshnet.gossip-port = 1000");
        _lines = new DaemonLog(LogLevel.InfoLevel, new LogLayout(LogFormat.Text, IsJournal: false), TextWriter.Synchronized(_log));
        _system = ActorSystems.Create("test", _lines);
    }

    private string ConfigFile => Path.Combine(_directory.Path, "meshnet.conf");

    public void Dispose()
    {
        _system.Dispose();
        _lines.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void What_can_change_live_is_applied_and_the_rest_is_said_to_wait_for_a_restart()
    {
        SettingsReload reload = Started();
        File.WriteAllText(ConfigFile, "meshnet { gossip-port = 2000, log-level = debug, driver.underlay-mtu = 1400, dns.upstreams = [10.0.0.1] }");

        reload.Run();

        MeshNetSettings settings = Assert.Single(_applied);
        Assert.Equal((LogLevel.DebugLevel, 1400, "10.0.0.1:53"), (settings.LogLevel, settings.UnderlayMtu, settings.Dns.Upstreams[0].ToString()));
        Assert.Equal(1000, settings.GossipPort);
        Assert.Null(reload.Problem);
        Assert.Contains("meshnet.gossip-port; run 'systemctl restart meshnet'", reload.Notice?.Message, StringComparison.Ordinal);
        Assert.Contains("applied: meshnet.dns.upstreams, meshnet.driver.underlay-mtu, meshnet.log-level", _log.ToString(), StringComparison.Ordinal);

        File.WriteAllText(ConfigFile, "meshnet.gossip-port = 1000");
        reload.Run();
        Assert.Equal((LogLevel.InfoLevel, null, null), (_applied[^1].LogLevel, _applied[^1].UnderlayMtu, reload.Notice));
    }

    [Fact]
    public void A_broken_file_changes_nothing_and_the_place_is_told_until_it_is_mended()
    {
        SettingsReload reload = Started();
        File.WriteAllText(ConfigFile, "meshnet {\n  log-level = loud\n}");

        reload.Run();

        Assert.Empty(_applied);
        Assert.Contains("were not reloaded", reload.Problem?.Message, StringComparison.Ordinal);
        Assert.Contains($"{ConfigFile}:2", reload.Problem?.Message, StringComparison.Ordinal);

        File.Delete(ConfigFile);
        reload.Run();
        Assert.Contains(ConfigFile, reload.Problem?.Message, StringComparison.Ordinal);

        File.WriteAllText(ConfigFile, "meshnet.gossip-port = 1000");
        reload.Run();
        Assert.Null(reload.Problem);
    }

    [Fact]
    public void An_address_of_the_other_family_waits_for_a_restart()
    {
        SettingsReload reload = Started();
        File.WriteAllText(ConfigFile, "meshnet { gossip-port = 1000, advertise = \"2001:db8::1\" }");
        reload.Run();
        Assert.Contains("meshnet.advertise", reload.Notice?.Message, StringComparison.Ordinal);
        Assert.Null(_applied[^1].Advertise);

        File.WriteAllText(ConfigFile, "meshnet { gossip-port = 1000, advertise = 192.0.2.1 }");
        reload.Run();
        Assert.Null(reload.Notice);
        Assert.Equal(IPAddress.Parse("192.0.2.1"), _applied[^1].Advertise);
    }

    [Theory]
    [InlineData(AddressFamily.InterNetworkV6, "192.0.2.7", false)]
    [InlineData(AddressFamily.InterNetworkV6, "2001:db8::7", true)]
    [InlineData(AddressFamily.InterNetwork, "2001:db8::7", false)]
    [InlineData(null, "2001:db8::7", true)]
    [InlineData(null, "192.0.2.7", true)]
    public void An_address_is_taken_up_where_gossip_listens_in_its_family(AddressFamily? listening, string address, bool taken)
    {
        _listening = listening;
        SettingsReload reload = Started();
        File.WriteAllText(ConfigFile, $"meshnet {{ gossip-port = 1000, advertise = \"{address}\" }}");

        reload.Run();

        Assert.Equal((taken, taken), (_applied[^1].Advertise is not null, reload.Notice is null));
    }

    [Fact]
    public void What_goes_wrong_while_settings_are_applied_is_a_problem_and_ends_nothing()
    {
        bool fails = true;
        SettingsReload reload = Started(_ => ObjectDisposedException.ThrowIf(fails, this));
        File.WriteAllText(ConfigFile, "meshnet { gossip-port = 1000, log-level = debug }");

        reload.Run();
        Assert.Contains("could not be applied", reload.Problem?.Message, StringComparison.Ordinal);
        Assert.Contains("could not be applied", _log.ToString(), StringComparison.Ordinal);

        fails = false;
        reload.Run();
        Assert.Null(reload.Problem);
    }

    [Fact]
    public void A_level_that_was_set_by_hand_lasts_until_the_settings_are_taken_up_again()
    {
        SettingsReload reload = Started();
        reload.SetLogLevel(LogLevel.DebugLevel);
        Assert.Equal(LogLevel.DebugLevel, Assert.Single(_applied).LogLevel);
        Assert.Equal(new("debug", "meshnet log-level"), reload.InForce["meshnet.log-level"]);

        reload.Run();
        Assert.Equal(LogLevel.InfoLevel, _applied[^1].LogLevel);
        Assert.Equal("default", reload.InForce["meshnet.log-level"].From);
        Assert.Contains("applied: meshnet.log-level", _log.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_setting_in_force_is_known_with_its_place_and_whether_it_is_a_secret()
    {
        File.WriteAllText(ConfigFile, "meshnet {\n  gossip-port = 1000\n  management { token = 0123456789abcdef, read-only = false }\n}");
        SettingsReload reload = Started();
        File.WriteAllText(ConfigFile, "meshnet.gossip-port = 2000");
        reload.Run();

        Assert.Equal(new("1000", $"{ConfigFile}:2:17"), reload.InForce["meshnet.gossip-port"]);
        Assert.Equal("default", reload.InForce["meshnet.vxlan-port"].From);
        Assert.Equal(["meshnet.bootstrap.seed-command", "meshnet.management.token", "meshnet.webhook"],
            reload.InForce.Where(setting => setting.Value.IsSecret).Select(setting => setting.Key));
    }

    private SettingsReload Started(Action<MeshNetSettings>? apply = null)
    {
        LoadedSettings Load() => SettingsLoader.LoadAll(ConfigFile);
        return new(Load(), Load, apply ?? _applied.Add, () => _listening, _system.Log);
    }
}
