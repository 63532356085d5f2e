using MeshNet.Actors.Transport.Sealing;

namespace MeshNet.Actors.Transport;

/// <summary>
/// State that must survive a restart of the transport actor: keys and their nonce counters (R18), replay windows, receivers, peer addresses and the open sockets. The
/// owner disposes of it after the actor stops. Not thread-safe.
/// </summary>
public sealed class TransportSession(TransportSettings settings) : IDisposable
{
    private readonly Inbox?[] _inboxes = new Inbox?[byte.MaxValue + 1];
    private PacketIntake? _intake;

    internal TransportSettings Settings { get; } = settings;

    /// <summary>The latest.</summary>
    internal LocalUnderlay Underlay { get; set; } = settings.Underlay;

    /// <summary>The latest; null before the first.</summary>
    internal MeshView? Mesh { get; set; }

    /// <summary>Of the latest <see cref="ShareRoot"/>.</summary>
    internal ulong RootHash { get; set; }

    internal PacketKeys Keys { get; } = new(settings.Cluster, settings.Keys, settings.Self, settings.StartNonce, PacketOpener.SendersFor(settings.MembersMax));

    /// <summary>The reply to members that use a retired key; null until the first rotation.</summary>
    internal KeyNews? KeyNews { get; set; }

    /// <inheritdoc cref="UseKeys.LockedOut"/>
    internal ImmutableSortedSet<NodeId> LockedOut { get; set; } = [];

    /// <summary>The key of the last <see cref="NewerKeyHeard"/>.</summary>
    internal KeyId NewerKey { get; set; }

    /// <summary>Null before the first <see cref="ExecuteProbes"/>.</summary>
    internal IActorRef? ProbeExecutor { get; set; }

    /// <summary>Null before the first <see cref="ExecuteTests"/>.</summary>
    internal IActorRef? TestExecutor { get; set; }

    internal PeerAddresses Addresses { get; } = new(settings.Port);

    internal TransportCounters Counters { get; } = new();

    internal PacketIntake Intake => _intake ?? throw new InvalidOperationException("the transport has not been started");

    public void Dispose() => Keys.Dispose();

    /// <summary>Starts the network only once, because a restarted actor keeps its mailbox.</summary>
    internal void Start(IPacketNetwork network, IActorRef transport, ITimeProvider clock)
    {
        if (_intake is null)
        {
            PacketIntake intake = new(transport, clock);
            network.Start(intake);
            _intake = intake;
        }
    }

    /// <summary>An actor keeps one inbox however often it registers, because its mailbox survives a restart.</summary>
    internal void Register(Register register)
    {
        Inbox inbox = Array.Find(_inboxes, known => known is not null && known.Receiver.Equals(register.Receiver)) ?? new Inbox(register.Receiver);
        Array.Fill(_inboxes, inbox, (int)register.First, register.Last - register.First + 1);
    }

    internal Inbox? Inbox(WireType type) => _inboxes[(byte)type];
}
