namespace MeshNet.Protocol.Membership;

/// <summary>
/// Duplicate detection for node ids (R9). A start at a new address is either a host that moved or a clone of a running one. A clone's first claim or record would
/// replace the original's everywhere, so until it knows, the node sends only probes without claims: to its former address, and to members, whose acks give the
/// address that they have for this id. A clone keeps probing, so that the original and those members can report it. The
/// original may be cut off, so a start also stays silent if those members know a later start of this id, or more of its
/// log.
/// </summary>
internal sealed class CloneCheck(SwimContext context, Refutation self)
{
    private const int MembersAskedMax = 8;
    private const int AddressesMax = 4;

    /// <summary>How long the original has to answer, from the first answer of any member.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CheckingInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan IsolatedInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CloneInterval = TimeSpan.FromSeconds(5);

    /// <summary>Former and reported addresses of this id.</summary>
    private readonly List<IPEndPoint> _addresses = [];
    private uint _sequence;
    private bool _isAnswered;
    private bool _isOld;
    private TimeSpan _until;
    private TimeSpan _nextAt;

    public IdentityState State
    {
        get => context.Table.Annotations.Identity;
        private set => context.Table.Annotate(view => view with { Identity = value });
    }

    public TimeSpan NextDue => State == IdentityState.Checking && _until < _nextAt ? _until : _nextAt;

    /// <param name="former">This node's address at its last start; null if unknown.</param>
    public void Start(IPEndPoint? former)
    {
        if (former is not null)
        {
            Consider(former);
        }

        if (context.Identity.CloneReason is { } reason)
        {
            GiveUp(reason);
        }
        else if (_addresses.Count > 0)
        {
            State = IdentityState.Checking;
            context.Table.Annotate(view => view with { HasMoved = true });
            _until = context.Now + Window;
        }
        else
        {
            return;
        }

        (_sequence, _nextAt) = (context.NextSequence(), context.Now);
    }

    /// <summary>The store lacks something that this id has done.</summary>
    public void NoteOld() => _isOld = true;

    /// <summary>Handles every message until this start is announced.</summary>
    public void Receive(NodeId from, IPEndPoint source, IWireMessage message)
    {
        NodeId id = context.Identity.Id;
        if (from != id && !_isAnswered && State != IdentityState.Clone)
        {
            (_isAnswered, _until, _nextAt) = (true, context.Now + Window, context.Now);
            State = IdentityState.Checking;
        }

        switch (message)
        {
            // Ignore a probe without claims under our id: it is another start's clone check, which must not mistake us for the original.
            case Probe probe when probe.Target == id && (from != id || probe.Claims.Count > 0):
                context.Send(from, source, new ProbeAck(probe.Sequence, []));
                break;
            case ProbeAck ack when from == id && ack.Sequence == _sequence:
                Found(source);
                break;
            case ProbeAck ack when ack.Claims.All(claim => claim.Member.Id != id):
                // This member has restarted, and has heard no other start of this id since.
                self.SetRival(false);
                break;
            case ProbeAck ack:
                foreach (MemberClaim claim in ack.Claims.Where(claim => claim.Member.Id == id))
                {
                    Consider(claim.Member.Address);
                    Compare(claim.Member);
                }

                break;
            case RemovalNotice notice when notice.Removed == id && State != IdentityState.Clone:
                context.Raise(new MembershipEvent.RemovedByOthers(from));
                break;
            case IdentityConflict proof when proof.Id == id && proof.SecondNonce == context.Identity.StartNonce:
                Found(proof.FirstAddress);
                break;
            default:
                break;
        }
    }

    public void Advance()
    {
        if (State == IdentityState.Announced && self.Original is { } original)
        {
            Found(original);
        }

        if (State == IdentityState.Checking && context.Now >= _until)
        {
            IdentityState known = _isOld ? IdentityState.OldCopy : IdentityState.Announced;
            State = _isAnswered || context.Table.Lost.Count == 0 ? known : IdentityState.Isolated;
        }

        if (State == IdentityState.Announced || context.Now < _nextAt)
        {
            return;
        }

        _nextAt = context.Now + State switch
        {
            IdentityState.Checking => CheckingInterval,
            IdentityState.Clone => CloneInterval,
            _ => IsolatedInterval,
        };
        _addresses.ForEach(address => Ask(context.Identity.Id, address));

        // A clone always probes the same members, so that their reports do not flap.
        foreach (Member member in State == IdentityState.Clone ? context.Table.Lost.Take(MembersAskedMax) : context.Sample(context.Table.Lost, MembersAskedMax))
        {
            Ask(member.Id, member.Address);
            if (State == IdentityState.Checking && !_isOld)
            {
                // The mesh state machine gets the answer, and starts a quarantine if its log lacks anything.
                context.Send(member, new LogPull(context.Identity.Id, LogVersion.Zero, Whole: false));
            }
        }
    }

    private void Compare(Member known)
    {
        if (known.StartNonce == context.Identity.StartNonce || State == IdentityState.Clone)
        {
            return;
        }

        self.NoteRival(known);
        if (known.Incarnation.Epoch > context.Identity.FormerEpoch)
        {
            _isOld = true;
            self.Quarantine(RejoinAdvice.OfLaterStart(known.Address));
        }
    }

    private void Ask(NodeId id, IPEndPoint address) => context.Send(id, address, new Probe(_sequence, id, context.Table.Hash, Introduces: false, []));

    private void Consider(IPEndPoint address)
    {
        if (!address.Equals(context.Table.Self.Address) && !_addresses.Contains(address) && _addresses.Count < AddressesMax)
        {
            _addresses.Add(address);
        }
    }

    private void Found(IPEndPoint original)
    {
        Consider(original);
        GiveUp(
            $"this host is in quarantine: it is a clone of {context.Identity.Name}, which runs at {original} under the same node id. It allocates no "
            + "addresses and takes no part in the mesh: to make it a host of its own, run 'meshnet rejoin'");
    }

    private void GiveUp(string reason)
    {
        if (State != IdentityState.Clone)
        {
            State = IdentityState.Clone;
            self.Quarantine(reason);
        }
    }
}
