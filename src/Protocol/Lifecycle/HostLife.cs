using static MeshNet.Protocol.Lifecycle.HostPhase;

namespace MeshNet.Protocol.Lifecycle;

/// <summary>Where a host is in its life. If several apply, the last one counts.</summary>
public enum HostPhase
{
    /// <summary>It is in no mesh, or its daemon has not resumed yet.</summary>
    Outside,

    /// <summary>An init or join is in progress, and can still be undone.</summary>
    Joining,

    Member,

    /// <summary>The other hosts use a key that it does not have.</summary>
    ShutOut,

    /// <summary>It hands its addresses over. That goes on without its command, and cannot be undone.</summary>
    Leaving,

    /// <summary>Another host has taken everything over, so its state may be erased.</summary>
    Left,

    /// <summary>It is a clone, or its store is an old copy (R9).</summary>
    Quarantined,

    /// <summary>An epoch has removed it (R20).</summary>
    Removed,
}

/// <summary>The state machine of a host's life (docs/internals/design/life-cycle.md).</summary>
public sealed class HostLife
{
    private volatile HostPhase _phase;

    public HostPhase Phase => _phase;

    /// <summary>A start resumes whatever the store holds, and the last host leaves without a hand-over.</summary>
    public static bool Allows(HostPhase from, HostPhase to) => from switch
    {
        Outside => to is Joining or HostPhase.Member or Leaving or Left or Quarantined or Removed,
        Joining => to is HostPhase.Member or ShutOut or Quarantined or Removed or Outside,
        HostPhase.Member => to is ShutOut or Leaving or Left or Quarantined or Removed,
        ShutOut => to is Joining or HostPhase.Member or Leaving or Left or Quarantined or Removed,
        Leaving => to is Left or Quarantined or Removed,
        Left => to is Quarantined or Removed or Outside,
        Quarantined => to is Removed,
        Removed => to is Outside,
        _ => false,
    };

    /// <exception cref="InvalidOperationException">The transition is not allowed, which is a bug.</exception>
    public void MoveTo(HostPhase next)
    {
        if (next != _phase && !Allows(_phase, next))
        {
            throw new InvalidOperationException($"a host cannot go from {_phase} to {next}");
        }

        _phase = next;
    }

    /// <summary>The phase to show. Until an init or join is committed, the replicated state does not decide.</summary>
    /// <param name="replicated">Null if the mesh state machine has not answered.</param>
    public HostPhase? Shown(HostStanding? replicated) => _phase == Joining ? Joining : replicated?.Phase;
}
