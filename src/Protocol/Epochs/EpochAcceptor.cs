namespace MeshNet.Protocol.Epochs;

/// <summary>The acceptor of single-decree Paxos; promises are persisted first (R6). A later epoch's attempt replaces the row.</summary>
public sealed class EpochAcceptor(Outbox outbox)
{
    private static readonly byte[] Key = [0];

    private AcceptorState _state = AcceptorState.None;

    /// <summary>The decided epoch that the last vote was based on: no other node may still know it.</summary>
    public EpochRecord? Base => _state.Base;

    /// <summary>What this voter has accepted for the epoch of this number, whether or not it is decided by now.</summary>
    public EpochRecord? AcceptedFor(ulong number) => _state.Number == number ? _state.Accepted : null;

    public void Load(ReadBucket read)
    {
        foreach ((_, byte[] value) in read(Buckets.Ballot))
        {
            _state = AcceptorState.Decode(value);
        }
    }

    /// <summary>The answer, or null when the proposer is behind.</summary>
    public IWireMessage? Receive(EpochPrepare prepare)
    {
        if (prepare.Number < _state.Number)
        {
            return null;
        }

        AcceptorState state = After(prepare.Base);
        if (prepare.Ballot < state.Promised)
        {
            return new EpochRejected(prepare.Number, prepare.Ballot, state.Promised);
        }

        Keep(state with { Promised = prepare.Ballot });
        return new EpochPromise(prepare.Number, prepare.Ballot, state.AcceptedBallot, state.Accepted);
    }

    /// <summary>The answer, or null when the proposer is behind.</summary>
    public IWireMessage? Receive(EpochAccept accept)
    {
        ulong number = accept.Value.Number;
        if (number < _state.Number)
        {
            return null;
        }

        AcceptorState state = After(accept.Base);
        if (accept.Ballot < state.Promised)
        {
            return new EpochRejected(number, accept.Ballot, state.Promised);
        }

        Keep(new AcceptorState(state.Base, accept.Ballot, accept.Ballot, accept.Value));
        return new EpochAccepted(number, accept.Ballot);
    }

    private AcceptorState After(EpochRecord decided) =>
        _state.Base is not null && decided.Number + 1 == _state.Number ? _state : AcceptorState.None with { Base = decided };

    private void Keep(AcceptorState state)
    {
        if (state != _state)
        {
            _state = state;
            outbox.Write(Buckets.Ballot, Key, state.Encode());
        }
    }
}

/// <summary>An acceptor's durable state for the epoch being decided, with the epoch before it.</summary>
/// <param name="Base">The decided epoch before it; null before the first vote.</param>
public sealed record AcceptorState(EpochRecord? Base, Ballot Promised, Ballot AcceptedBallot, EpochRecord? Accepted)
{
    public static readonly AcceptorState None = new(null, Ballot.None, Ballot.None, null);

    /// <summary>The number of the epoch that is being decided.</summary>
    public ulong Number => (Base?.Number ?? 0) + 1;

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Bytes(Base?.Encode() ?? []);
        Promised.Write(writer);
        AcceptedBallot.Write(writer);
        writer.Bytes(Accepted?.Encode() ?? []);
        return writer.ToArray();
    }

    public static AcceptorState Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(Epoch(reader.Bytes()), Ballot.Read(ref reader), Ballot.Read(ref reader), Epoch(reader.Bytes()));
    }

    private static EpochRecord? Epoch(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? null : EpochRecord.Decode(bytes);
}
