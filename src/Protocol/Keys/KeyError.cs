namespace MeshNet.Protocol.Keys;

/// <summary>Why this host cannot take a key that it hears of, in words. News are repeated every second, so what is not repeated is over.</summary>
internal sealed class KeyError(MeshContext context)
{
    private static readonly TimeSpan Lasts = TimeSpan.FromMinutes(1);

    private string? _text;
    private TimeSpan _heardAt;

    public string? Current => context.Now < _heardAt + Lasts ? _text : null;

    /// <summary>The others use a key that this host will never get.</summary>
    public bool IsLeftOut => Current == LeftOutText;

    private string LeftOutText =>
        "the mesh's key was changed without this host, because it had been removed, was away for too long or for more than "
        + $"{Keyring.KeysMax - 1} changes, or was joining with the old token: to use it again, run 'meshnet reset --force', start the daemon, then join "
        + $"with what 'meshnet token' prints on another host, and --replace {ShellCommand.Word(context.Table.NameOf(context.Self))}";

    public void End() => _text = null;

    public void LeftOut() => Begin(LeftOutText);

    public void UnknownMaker(NodeId by) => Begin(
        $"the mesh has a new key, but {context.Table.NameOf(by)}, which made it, is not known here: run 'meshnet key rotate' once more, on a host "
        + "that was in the mesh when this one was last");

    public void Forged(NodeId by) => Begin(
        $"a new key of the mesh came that {context.Table.NameOf(by)} is said to have made, but did not make for this host: somebody forged it, or one "
        + "of the two was restored from a backup. If this host stays cut off, run 'meshnet reset --force', start the daemon, and join anew");

    public void Stranger(NodeId by) => Begin(
        $"somebody with a retired key of the mesh offers a new one, made by {context.Table.NameOf(by)}, and is ignored: either a leaked token is being "
        + "used, or a part of the mesh was cut off when the key was changed; then run 'meshnet key rotate' on a host that both parts know");

    /// <summary>Whoever sends these may send many different ones: only the first in a while is told.</summary>
    private void Begin(string text)
    {
        if (Current is null)
        {
            _text = text;
            context.Outbox.Warn(text);
        }

        _heardAt = _text == text ? context.Now : _heardAt;
    }
}
