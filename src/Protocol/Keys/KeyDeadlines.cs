namespace MeshNet.Protocol.Keys;

/// <summary>
/// Bounds the steps of a rotation in a mesh that locks removed hosts out (R27). Waiting for all members alone could keep a removed host's key in use for ever: two
/// groups that encrypt with different keys never see each other's progress. A member that is left behind catches up like one that was off.
/// </summary>
internal sealed class KeyDeadlines(MeshContext context)
{
    private static readonly TimeSpan SwitchAfterRemoval = TimeSpan.FromSeconds(3);

    /// <summary>For each step of an operator's rotation, which is in no hurry.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(20);

    private readonly List<(KeyId Below, TimeSpan At)> _retirements = [];
    private TimeSpan _switchAt = TimeSpan.MaxValue;

    /// <summary>Further keys do not postpone the switch.</summary>
    public bool MustSwitch(Keyring ring)
    {
        TimeSpan due = context.Now + (ring.Primary.Lockouts == ring.Newest.Id.Lockouts ? Step : SwitchAfterRemoval);
        _switchAt = context.Admissions.IsOn && due < _switchAt ? due : _switchAt;
        return context.Now >= _switchAt;
    }

    /// <param name="ring">Before the switch.</param>
    /// <param name="inFlight">How long packets under the old key may still arrive.</param>
    public void Switched(Keyring ring, TimeSpan inFlight)
    {
        _switchAt = TimeSpan.MaxValue;
        if (context.Admissions.IsOn)
        {
            _retirements.Add((ring.Newest.Id, context.Now + (ring.Primary.Lockouts == ring.Newest.Id.Lockouts ? Step : inFlight)));
        }
    }

    /// <summary>The key below which all must be retired now, or null.</summary>
    public KeyId? TakeRetirement()
    {
        int last = _retirements.FindLastIndex(retirement => context.Now >= retirement.At);
        KeyId? below = last < 0 ? null : _retirements[last].Below;
        _retirements.RemoveRange(0, last + 1);
        return below;
    }
}
