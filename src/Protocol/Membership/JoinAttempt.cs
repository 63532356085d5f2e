namespace MeshNet.Protocol.Membership;

/// <summary>Sends join requests to one address until it answers or the attempt times out.</summary>
internal sealed class JoinAttempt(SwimContext context)
{
    /// <summary>A contact that has answered at all is most likely overloaded. A joiner that gave up and came back under a new id would add to its load.</summary>
    private static readonly TimeSpan SlowContactTimeout = TimeSpan.FromSeconds(15);

    private IPEndPoint? _contact;
    private TimeSpan _nextAt;
    private TimeSpan _began;
    private bool _isReached;
    private bool _rejected;
    private string? _refusal;
    private bool _hasSucceeded;

    /// <summary>This start is made for a join that no member has accepted yet.</summary>
    public bool IsOutside => context.Identity.IsJoining && !_hasSucceeded && !context.Table.KnowsOthers;

    public bool IsWaiting => _contact is not null;

    /// <summary>The last attempt's contact, which may list this node even if its answer was lost.</summary>
    public IPEndPoint? Asked { get; private set; }

    public TimeSpan? NextDue => _contact is null ? null : _nextAt < Deadline ? _nextAt : Deadline;

    /// <summary>A contact also answers the link probes of a joiner that it refuses, or whose key is retired.</summary>
    private bool IsContactSlow => _isReached && !_rejected && _refusal is null;

    private TimeSpan Timeout => IsContactSlow && context.Options.JoinTimeout < SlowContactTimeout ? SlowContactTimeout : context.Options.JoinTimeout;

    private TimeSpan Deadline => _began + Timeout + context.Lag.Grace;

    public void Begin(IPEndPoint contact)
    {
        (_contact, Asked) = (contact, contact);
        (_isReached, _rejected, _refusal) = (false, false, null);
        _nextAt = _began = context.Now;
    }

    /// <summary>A member has called from this address. If it is behind NAT, that is the only way to it.</summary>
    public void Called(IPEndPoint source)
    {
        if (_contact is not null && !_isReached && !source.Equals(_contact))
        {
            Begin(source);
        }
    }

    /// <summary>The transport has had an authenticated answer from this address.</summary>
    public void Reached(IPEndPoint contact) => _isReached |= contact.Equals(_contact);

    /// <summary>This node's claim has changed, so the request is sent again at once.</summary>
    public void Repeat() => _nextAt = context.Now;

    /// <summary>The contact cannot decrypt our request. The reject is unauthenticated, so it does not end the attempt.</summary>
    public void Rejected(IPEndPoint source) => _rejected |= _contact is not null && _contact.Equals(source);

    /// <summary>Keeps retrying after a refusal: the contact's own join may be about to finish.</summary>
    public void Refused(JoinRefusal refusal) => _refusal = refusal.Reason;

    /// <summary>The contact's member list has arrived and is in the table.</summary>
    public void Answered()
    {
        if (_contact is null)
        {
            return;
        }

        if (!context.Table.KnowsOthers)
        {
            Fail($"{_contact} is no longer in the mesh and knows no host that is: join through another host");
            return;
        }

        context.Raise(new MembershipEvent.JoinSucceeded(_contact, context.Table.Count));
        _hasSucceeded = true;
        _contact = null;
    }

    public void Removed(NodeId sender)
    {
        if (_contact is not null)
        {
            Fail($"host {sender.ToShortString()} refused this host, because its node id was removed from the mesh: run 'meshnet reset', start the daemon, then join again");
        }
    }

    public void Advance()
    {
        if (_contact is null)
        {
            return;
        }

        if (context.Now >= Deadline)
        {
            Fail(_refusal is not null ? $"{_contact} {_refusal}" : _rejected ? RejectedReason(_contact) : _isReached ? SlowReason(_contact) : SilentReason(_contact),
                isUnanswered: _refusal is null && !_rejected && !_isReached);
        }
        else if (context.Now >= _nextAt)
        {
            _nextAt = context.Now + context.Options.JoinRetry + context.Lag.Grace;
            context.Send(peer: null, _contact, new JoinRequest(new MemberClaim(context.Table.Self)));
        }
    }

    private void Fail(string reason, bool isUnanswered = false)
    {
        context.Raise(new MembershipEvent.JoinFailed(_contact!, reason) { IsUnanswered = isUnanswered });
        _contact = null;
    }

    private static string RejectedReason(IPEndPoint contact) =>
        $"{contact} answers, but the token belongs to another mesh or is no longer valid: run 'meshnet token' on a host of the mesh you want, and paste what it prints";

    private string SlowReason(IPEndPoint contact) =>
        $"{contact} answers, but its list of members did not arrive within {Timeout.TotalSeconds:0} s: run 'meshnet doctor' there, and join again or through another host";

    private string SilentReason(IPEndPoint contact) =>
        $"no answer from {contact} within {context.Options.JoinTimeout.TotalSeconds:0} s: check the address, that 'meshnet node' runs there, that UDP and TCP port "
        + $"{contact.Port} are open there, and that the token belongs to its mesh";
}
