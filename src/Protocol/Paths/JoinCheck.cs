namespace MeshNet.Protocol.Paths;

/// <summary>
/// Finds out, before a join, whether this host is open. The contact tells which source address it sees. If that is this
/// host's own, the contact is asked to connect back, which a firewall would prevent.
/// </summary>
internal sealed class JoinCheck(LinkContext context, IPEndPoint contact)
{
    /// <summary>Answers before a missing connection counts: a contact that is merely slow sends neither.</summary>
    private const int AnswersMin = 4;

    /// <summary>After this, the join request goes out although the contact has not answered a probe.</summary>
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Allows one retransmitted SYN.</summary>
    private static readonly TimeSpan s_dialBackTimeout = TimeSpan.FromSeconds(1.9);

    /// <summary>A request after this pause belongs to a new join.</summary>
    private static readonly TimeSpan s_requestGap = TimeSpan.FromSeconds(3);

    /// <summary>How long after the last request the contact is still probed.</summary>
    private static readonly TimeSpan s_probingTime = TimeSpan.FromSeconds(6);

    private Stage _stage = Stage.AwaitsAnswer;
    private TimeSpan _deadline = context.Now + s_answerTimeout;
    private TimeSpan _requestedAt;
    private int _answers;

    private enum Stage
    {
        AwaitsAnswer,

        /// <summary>The join goes on without the contact's answer, which may still come.</summary>
        Unanswered,

        AwaitsDialBack,
        Decided,
    }

    public IPEndPoint Contact => contact;

    /// <summary>The host at that address; null until it has answered.</summary>
    public GossipPeer? Peer { get; private set; }

    /// <summary>The join request may go out.</summary>
    public bool IsDecided => _stage is Stage.Unanswered or Stage.Decided;

    public bool WantsDialBack => _stage == Stage.AwaitsDialBack;

    /// <summary>A host that is not open goes on probing, to keep its path to the contact open.</summary>
    public bool NeedsProbes =>
        context.Now - _requestedAt < s_probingTime && (_stage != Stage.Decided || !context.IsOpen);

    /// <summary>Null unless the contact's first answer is awaited.</summary>
    public TimeSpan? AnswerDeadline => _stage == Stage.AwaitsAnswer ? _deadline : null;

    public bool IsCurrent(IPEndPoint address) => contact.Equals(address) && context.Now - _requestedAt < s_requestGap;

    public void Requested() => _requestedAt = context.Now;

    public void Advance()
    {
        if (context.Now >= AnswerDeadline)
        {
            _stage = Stage.Unanswered;
        }
    }

    public void DialledBack() => _stage = Peer is null ? Stage.Unanswered : Stage.Decided;

    public void AnsweredFirst(NodeId from, LinkAck ack)
    {
        Peer = new(from, ack.Own);
        bool seesOwnAddress = context.IsOwn(ack.Seen.Address);
        bool canDialBack = (ack.Inbound == Inbound.Open || IsAtOtherSite(ack)) && context.IsOwnFamily(ack.Own);
        if (seesOwnAddress && canDialBack)
        {
            // Also if the request has already gone out: behind a firewall, the mesh's state would never arrive.
            _stage = Stage.AwaitsDialBack;
            _deadline = context.Now + s_dialBackTimeout;
            return;
        }

        _stage = Stage.Decided;
        context.Inbound = ack.Inbound switch
        {
            _ when !seesOwnAddress => Inbound.Translated,

            // The contact advertises the other address family.
            Inbound.Open => Inbound.Filtered,

            // The contact is on this host's LAN, so both are most likely behind the same NAT or firewall.
            var same => same,
        };
    }

    public void AnsweredAgain()
    {
        if (_stage != Stage.AwaitsDialBack)
        {
            return;
        }

        _answers++;
        if (_answers >= AnswersMin && context.Now >= _deadline)
        {
            _stage = Stage.Decided;
            context.Inbound = context.IsOpen ? Inbound.Filtered : context.Inbound;
        }
    }

    /// <summary>Whether a contact that is not open calls from its site, as when a lost server is replaced.</summary>
    private bool IsAtOtherSite(LinkAck ack)
    {
        if (LocalUnderlay.IsPrivate(contact.Address) || context.Underlay.IsOnLink(contact.Address))
        {
            return false;
        }

        // Without NAT, another site looks like another subnet behind this host's own firewall.
        bool hasCrossedNat = ack.Inbound == Inbound.Translated && !contact.Address.Equals(ack.Own.Address);
        return hasCrossedNat || ack.LacksRelay;
    }
}
