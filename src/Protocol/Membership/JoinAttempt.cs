namespace MeshNet.Protocol.Membership;

/// <summary>Sends join requests to one address until it answers or the attempt times out.</summary>
internal sealed class JoinAttempt(SwimContext context)
{
    private IPEndPoint? _contact;
    private TimeSpan _nextAt;
    private TimeSpan _deadline;
    private bool _rejected;
    private string? _refusal;

    public bool IsWaiting => _contact is not null;

    /// <summary>The last attempt's contact, which may list this node even if its answer was lost.</summary>
    public IPEndPoint? Asked { get; private set; }

    public TimeSpan? NextDue => _contact is null ? null : _nextAt < Deadline ? _nextAt : Deadline;

    private TimeSpan Deadline => _deadline + context.Lag.Grace;

    public void Begin(IPEndPoint contact)
    {
        (_contact, Asked) = (contact, contact);
        (_rejected, _refusal) = (false, null);
        _nextAt = context.Now;
        _deadline = context.Now + context.Options.JoinTimeout;
    }

    /// <summary>This node's claim has changed, so the request is sent again at once.</summary>
    public void Repeat() => _nextAt = context.Now;

    /// <summary>The contact cannot decrypt our request. The reject is unauthenticated, so it only affects the error message.</summary>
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
            Fail(_refusal is not null ? $"{_contact} {_refusal}" : _rejected ? RejectedReason(_contact) : SilentReason(_contact));
        }
        else if (context.Now >= _nextAt)
        {
            _nextAt = context.Now + context.Options.JoinRetry + context.Lag.Grace;
            context.Send(peer: null, _contact, new JoinRequest(new MemberClaim(context.Table.Self)));
        }
    }

    private void Fail(string reason)
    {
        context.Raise(new MembershipEvent.JoinFailed(_contact!, reason));
        _contact = null;
    }

    private static string RejectedReason(IPEndPoint contact) =>
        $"{contact} answers, but the token belongs to another mesh or is no longer valid: run 'meshnet token' on a host of the mesh you want, and paste what it prints";

    private string SilentReason(IPEndPoint contact) =>
        $"no answer from {contact} within {context.Options.JoinTimeout.TotalSeconds:0} s: check the address, that 'meshnet node' runs there, that UDP and TCP port "
        + $"{contact.Port} are open there, and that the token belongs to its mesh. A host behind NAT can be joined only from its own LAN";
}
