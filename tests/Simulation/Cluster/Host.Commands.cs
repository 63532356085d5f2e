using MeshNet.Actors.Identity;
using MeshNet.Protocol;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;
using MeshNet.Simulation.Adapters;

namespace MeshNet.Simulation.Cluster;

/// <summary>The commands of a host's life. A host outside the mesh runs <c>meshnet join --wait</c>.</summary>
internal sealed partial class Host
{
    private DaemonProcess? _daemon;
    private Task<StepFailure?>? _changing;
    private bool _isIdUsed;
    private bool _hasBeenMember;
    private string? _replaces;

    /// <summary>Through whom it joins; null for any member.</summary>
    public Host? JoinsThrough { get; set; }

    /// <summary>Runs before each step of a procedure, and may kill the daemon.</summary>
    public Action<HostStep>? BeforeStep { get; set; }

    /// <summary>The key that it last got from its contact.</summary>
    public ClusterSecret? JoinKey { get; private set; }

    /// <summary>The outcome of its first init or join.</summary>
    public Task<StepFailure?>? Joining { get; private set; }

    /// <summary>Its daemon runs, and no init or join is in progress.</summary>
    public bool HasEntered => Parts is not null && _daemon?.Life.Phase is not (HostPhase.Outside or HostPhase.Joining);

    /// <summary>The keys that its store held when it was last erased.</summary>
    public Keyring? ErasedKeys { get; private set; }

    public bool WasReset { get; private set; }

    /// <summary>It has rejoined, so its former id's records are on no host's own disk.</summary>
    public bool WasRestored { get; private set; }

    /// <summary>The errors of its commands that no operator has read yet.</summary>
    public List<string> Errors { get; } = [];

    public Keyring Keys => Keyring.Load(Disk.Read, JoinKey ?? _world.Secret);

    /// <summary>Starts the daemon from what its disk holds.</summary>
    public void Start()
    {
        if (_daemon is not null || HasLeft)
        {
            return;
        }

        HasStarted = true;
        StartRefusal = null;
        _daemon = new(_world, this);
        _daemon.Run(new ResumeProcedure(_daemon.Life, Disk.Read), failure =>
        {
            StartRefusal = failure?.Reason;
            if (failure is not null)
            {
                Crash();
            }

            EnterIfOutside();
        });
    }

    /// <summary><c>meshnet leave</c>. The host joins again afterwards, unless it <see cref="IsLeaving"/>.</summary>
    public Task<StepFailure?> Leave() => Change(life => new LeaveProcedure(life, DaemonProcess.Times));

    /// <summary><c>meshnet rejoin</c>, or the daemon's own part. A host that ends up outside stays there.</summary>
    public Task<StepFailure?> Rejoin(RejoinKind kind)
    {
        if (!HasEntered || _changing is { IsCompleted: false })
        {
            return Task.FromResult<StepFailure?>(DaemonProcess.Gone);
        }

        NodeId next = new(Random.NextUInt128());
        _changing = _daemon!.Run(new RejoinProcedure(_daemon.Life, Disk.Read, DaemonProcess.Times, next, kind));
        return _changing;
    }

    public void ChangeIdentity(FormerSelf former)
    {
        NodeIdentityStore store = new(Disk, Witness);
        store.Change(former, Name, _machine);
        if (store.Read()!.Id != former.Successor)
        {
            // The daemon has crashed in that commit.
            return;
        }

        WasRestored |= !former.IsClone;
        Id = former.Successor;
        WasRolledBack = false;
    }

    /// <summary><c>meshnet node rm</c>.</summary>
    public Task<StepFailure?> Remove(RemoveNodes command) =>
        _daemon?.Run(new RemovalProcedure(command, DaemonProcess.Times))
        ?? Task.FromResult<StepFailure?>(DaemonProcess.Gone);

    public void RemoveAndNote(RemoveNodes command) =>
        _daemon!.Run(new RemovalProcedure(command, DaemonProcess.Times), Note);

    /// <summary><c>meshnet join</c> on a host that was removed.</summary>
    public void JoinAgain()
    {
        _replaces = $"{Id}";
        Change(life => new ForgetProcedure(life, HostPhase.Removed));
    }

    /// <summary><c>meshnet reset --force</c>, a start of the daemon, and a join.</summary>
    /// <param name="replaces">The value of <c>--replace</c>, if any.</param>
    public void ResetAndJoin(string? replaces)
    {
        LosePower();
        Engine.Containers.Clear();
        Engine.Networks.Clear();
        Erase();
        WasReset = true;
        _replaces = replaces;
        Engine.Start();
        Start();
    }

    public void CreateIdentity(ImmutableArray<StoreWrite> rows)
    {
        Disk.Commit(rows);
        NodeIdentity identity = new(Id, Name, _world.ClusterId, JoinKey ?? _world.Secret, _machine.Fingerprint);
        new NodeIdentityStore(Disk, Witness).Create(identity);
    }

    public void Erase()
    {
        ErasedKeys = Keys;
        StoreEraser.Erase(Disk, () => Witness.Write(0));
        _lastEpoch = 0;
        _snapshot = null;
    }

    /// <summary>The daemon runs one init, join or leave at a time.</summary>
    private Task<StepFailure?> Change(Func<HostLife, HostProcedure> procedure)
    {
        if (!HasEntered || _changing is { IsCompleted: false })
        {
            return Task.FromResult<StepFailure?>(DaemonProcess.Gone);
        }

        _changing = _daemon!.Run(procedure(_daemon.Life), _ => EnterIfOutside());
        return _changing;
    }

    private void EnterIfOutside()
    {
        _hasBeenMember |= HasEntered;
        if (_daemon is not { Life.Phase: HostPhase.Outside } daemon || IsUp)
        {
            return;
        }

        if (IsLeaving)
        {
            Vanish();
            return;
        }

        Host? contact = Index == 0 && !_hasBeenMember ? null : Contact();
        JoinKey = contact?.Keys.Newest.Secret;
        Id = _isIdUsed ? new(Random.NextUInt128()) : Id;
        _isIdUsed = true;
        IPEndPoint? address = contact is null ? null : AddressOf(contact);
        EntryProcedure entry = new(daemon.Life, Disk.Read, DaemonProcess.Times, Id, address);
        Task<StepFailure?> attempt = daemon.Run(entry, OnEntryEnded);
        Joining ??= attempt;
    }

    private void OnEntryEnded(StepFailure? failure)
    {
        Note(failure);
        if (failure is { Code: RefusalCode.StoreUnwritable })
        {
            _world.Loop.Schedule(TimeSpan.FromSeconds(1), EnterIfOutside);
            return;
        }

        if (failure is null && _replaces is { } former)
        {
            _replaces = null;
            RemoveAndNote(new([former], AssertOff: true) { IsReplacement = true });
        }

        EnterIfOutside();
    }

    private void Note(StepFailure? failure)
    {
        if (failure is not null)
        {
            Errors.Add(failure.Reason);
        }
    }

    /// <summary>An operator pastes the line of any member that the new host can dial.</summary>
    private Host Contact()
    {
        Host[] members = [.. _world.Members.Where(other => other != this && other._hasBeenMember)];
        Host[] usable = [.. members.Where(other => other.HasEntered && CanDial(other.Network))];
        return JoinsThrough
            ?? (usable.Length > 0 ? usable[Random.Next(usable.Length)] : members.FirstOrDefault(_world.Hosts[0]));
    }

    private bool CanDial(HostNetwork other) =>
        (other.Site ?? Network.Site) == Network.Site && other.HasIpv4 && (Network.HasIpv4 || other.Ipv6 is not null);
}
