namespace MeshNet.Protocol.Keys;

/// <summary>Why this host cannot accept an announced key. Announcements repeat every second, so the error expires when they stop.</summary>
internal sealed class KeyError(MeshContext context)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private string? _text;
    private TimeSpan _lastSeenAt;

    public string? Current => context.Now < _lastSeenAt + Lifetime ? _text : null;

    /// <summary>The others use a key that this host will never get.</summary>
    public bool IsLeftOut => Current == LeftOutText;

    private string LeftOutText =>
        "the mesh's key was rotated without this host, because it had been removed, was offline for too long or for more than "
        + $"{Keyring.KeysMax - 1} rotations, or was joining with the old token: to use it again, run 'meshnet reset --force', start the daemon, then join "
        + $"with what 'meshnet token' prints on another host, and --replace {ShellCommand.Word(context.Table.NameOf(context.Self))}";

    public void End() => _text = null;

    public void LeftOut() => Begin(LeftOutText);

    public void UnknownMaker(NodeId by) => Begin(
        $"the mesh has a new key, but {context.Table.NameOf(by)}, which created it, is unknown here: run 'meshnet key rotate' once more, on a host "
        + "that was already in the mesh when this one was last connected");

    public void Forged(NodeId by) => Begin(
        $"a new mesh key that claims to come from {context.Table.NameOf(by)} failed authentication: it was forged, or one "
        + "of the two hosts was restored from a backup. If this host stays cut off, run 'meshnet reset --force', start the daemon, and join again");

    public void Stranger(NodeId by) => Begin(
        $"a new key created by {context.Table.NameOf(by)} was sent under a retired mesh key and is ignored: either a leaked token is being "
        + "used, or a part of the mesh was cut off during a key rotation; in that case run 'meshnet key rotate' on a host that both parts know");

    /// <summary>A sender can cause many different errors, so only the first is logged until it expires.</summary>
    private void Begin(string text)
    {
        if (Current is null)
        {
            _text = text;
            context.Outbox.Warn(text);
        }

        _lastSeenAt = _text == text ? context.Now : _lastSeenAt;
    }
}
