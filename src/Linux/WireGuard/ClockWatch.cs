namespace MeshNet.Linux.WireGuard;

/// <summary>
/// Detects that the wall clock was stepped back. A WireGuard peer takes a handshake with an earlier timestamp than the last for a replay, so this host could start none
/// until the clock has caught up. Peers forget the timestamp with the key, so a new key is the cure.
/// </summary>
/// <remarks>
/// The boot time, wall clock minus uptime, changes only when the clock steps. The latest one under the current key is kept in the device's alias, which outlives the daemon.
/// </remarks>
/// <param name="alias">The device's alias.</param>
internal readonly struct ClockWatch(string? alias, DateTimeOffset wallClock, TimeSpan uptime)
{
    private const string Prefix = "boot time ";

    /// <summary>A smaller step delays a handshake by no more than one retry.</summary>
    private const long ToleranceSeconds = 5;

    private readonly long _now = (wallClock - uptime).ToUnixTimeSeconds();

    private readonly long? _latest = alias?.StartsWith(Prefix, StringComparison.Ordinal) == true
        && long.TryParse(alias.AsSpan(Prefix.Length), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long noted) ? noted : null;

    public bool WasSteppedBack => _latest > _now + ToleranceSeconds;

    /// <summary>The alias to set once the key is right; null if it can stay.</summary>
    public string? NewAlias => WasSteppedBack || !(_latest >= _now - ToleranceSeconds) ? string.Create(CultureInfo.InvariantCulture, $"{Prefix}{_now}") : null;
}
