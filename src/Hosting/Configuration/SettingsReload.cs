using Akka.Event;
using MeshNet.Hocon;
using MeshNet.Hosting.Logging;
using MeshNet.Hosting.Service;

namespace MeshNet.Hosting.Configuration;

/// <summary>
/// Reloads the settings on SIGHUP. Those that cannot change live are reported and apply after a restart, which does not affect containers. A file with an error changes
/// nothing.
/// </summary>
/// <param name="started">What the daemon was started with.</param>
/// <param name="load">Reads the same file and command line again.</param>
/// <param name="apply">Applies the settings that can change live; the rest keep their startup values.</param>
/// <param name="listening">The gossip socket's address family; null while this host is in no mesh.</param>
public sealed class SettingsReload(
    LoadedSettings started, Func<LoadedSettings> load, Action<MeshNetSettings> apply, Func<AddressFamily?> listening, ILoggingAdapter log)
{
    private const string Prefix = "meshnet.";
    private const string Advertise = Prefix + "advertise";
    private const string LogLevelKey = Prefix + "log-level";

    private static readonly ImmutableSortedSet<string> s_live =
    [
        LogLevelKey, Advertise, Prefix + "driver.underlay-mtu", Prefix + "dns.upstreams", Prefix + "nat.relay", Prefix + "nat.hole-punching",
        Prefix + "overlay.trusted-subnets", Prefix + "overlay.encrypt-all-paths",
    ];

    private readonly Lock _gate = new();
    private MeshNetSettings _settings = started.Settings;
    private volatile ImmutableSortedDictionary<string, WrittenSetting> _inForce = started.Texts;
    private volatile Problem? _problem;
    private volatile Problem? _notice;

    /// <summary>Why the last reload failed; null if it succeeded.</summary>
    public Problem? Problem => _problem;

    /// <summary>Lists changed settings that need a restart; null if there are none.</summary>
    public Problem? Notice => _notice;

    /// <summary>Each setting's effective value and source, by path.</summary>
    public ImmutableSortedDictionary<string, WrittenSetting> InForce => _inForce;

    /// <summary>Sets the log level until the next restart or reload.</summary>
    public void SetLogLevel(LogLevel level)
    {
        lock (_gate)
        {
            _settings = _settings with { LogLevel = level };
            apply(_settings);
            _inForce = _inForce.SetItem(LogLevelKey, new(LogLevels.NameOf(level), "meshnet log-level"));
        }
    }

    public void Run()
    {
        lock (_gate)
        {
            LoadedSettings loaded;
            try
            {
                loaded = load();
            }
            catch (Exception error) when (error is HoconException or IOException or UnauthorizedAccessException)
            {
                _problem = DaemonProblems.ReloadFailed.Raise("", error.Message);
                log.Error("{0}", _problem);
                return;
            }

            try
            {
                ApplyLive(loaded);
            }
            catch (Exception bug)
            {
                // This runs in a signal handler, where an exception would kill the daemon.
                _problem = DaemonProblems.ApplyFailed.Raise("", bug.Message);
                log.Error(bug, "{0}", _problem);
            }
        }
    }

    private void ApplyLive(LoadedSettings loaded)
    {
        string[] differing = Differing(started.Texts, loaded.Texts);
        AddressFamily? family = listening();
        string[] waiting = [.. differing.Where(key => !IsLive(key, loaded.Settings, family))];
        ImmutableSortedDictionary<string, WrittenSetting> next = started.Texts.SetItems(
            loaded.Texts.Where(text => !waiting.Contains(text.Key)));
        string[] applied = Differing(_inForce, next);
        _settings = started.Settings with
        {
            LogLevel = loaded.Settings.LogLevel,
            Advertise = waiting.Contains(Advertise) ? started.Settings.Advertise : loaded.Settings.Advertise,
            AdvertisePattern = waiting.Contains(Advertise) ? started.Settings.AdvertisePattern : loaded.Settings.AdvertisePattern,
            UnderlayMtu = loaded.Settings.UnderlayMtu,
            Nat = loaded.Settings.Nat,
            ClearText = loaded.Settings.ClearText,
            Dns = started.Settings.Dns with { Upstreams = loaded.Settings.Dns.Upstreams },
        };
        apply(_settings);
        _inForce = next;
        _problem = null;
        _notice = waiting.Length == 0 ? null : DaemonProblems.RestartNeeded.Raise("", string.Join(", ", waiting));
        log.Info("settings reloaded; {0}", applied.Length == 0 ? "no live setting changed" : $"applied: {string.Join(", ", applied)}");
        if (_notice is { } notice)
        {
            log.Warning("{0}", notice);
        }
    }

    /// <summary>The advertised address can change live only within the gossip socket's family.</summary>
    private static bool IsLive(string key, MeshNetSettings loaded, AddressFamily? listening) =>
        s_live.Contains(key)
        && (key != Advertise || loaded.Advertise is not { } given || given.AddressFamily == (listening ?? given.AddressFamily));

    private static string[] Differing(
        ImmutableSortedDictionary<string, WrittenSetting> these, ImmutableSortedDictionary<string, WrittenSetting> those) =>
    [
        .. these.Keys.Union(those.Keys).Order(StringComparer.Ordinal)
            .Where(key => these.GetValueOrDefault(key)?.Value != those.GetValueOrDefault(key)?.Value),
    ];
}
