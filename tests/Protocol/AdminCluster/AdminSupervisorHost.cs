using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>A host of a <see cref="AdminSupervisorMesh"/>: what its membership sees, its steward, and the admin system that this one rules.</summary>
internal sealed class AdminSupervisorHost(AdminSupervisorMesh mesh, NodeId id) : IAkkaHost
{
    private readonly List<Action> _whenResumed = [];
    private AkkaNode? _admin;

    public NodeId Id { get; } = id;

    /// <summary>Counts the starts of its daemon: what an earlier one had planned does not happen.</summary>
    public int Life { get; private set; }

    public bool IsOn { get; private set; }

    public bool IsFrozen { get; private set; }

    /// <summary>It has left the mesh or was removed from it, and may still run.</summary>
    public bool IsGone { get; private set; }

    public AdminPosition Place { get; private set; }

    /// <summary>Counts the changes of <see cref="Place"/>.</summary>
    public int Announcements { get; private set; }

    public AdminSupervisor AdminSupervisor { get; private set; } = new(new AdminSupervisorOptions(), id);

    public SightOfHosts Sight { get; } = new(id);

    TimeSpan IAkkaHost.Now => mesh.Now;

    SplitMix64 IAkkaHost.Random => mesh.Random;

    public AkkaNode? Admin => _admin is { HasEnded: false } ? _admin : null;

    public bool IsLive => IsOn && !IsFrozen && !IsGone;

    public int Restarts { get; private set; }

    public void Boot()
    {
        Life++;
        IsOn = true;
        AdminSupervisor = new AdminSupervisor(mesh.Options, Id);
        Sight.Forget();
        Start(mesh.Between(0.5, 2));
        mesh.LinksChanged();
    }

    public void CutPower()
    {
        Life++;
        IsOn = false;
        IsFrozen = false;
        _whenResumed.Clear();
        _admin?.End();
        Place = AdminPosition.None;
        Announcements++;
        mesh.LinksChanged();
    }

    public void Freeze()
    {
        IsFrozen = true;
        mesh.LinksChanged();
    }

    public void Resume()
    {
        IsFrozen = false;
        _whenResumed.ForEach(action => mesh.After(this, TimeSpan.Zero, action));
        _whenResumed.Clear();
        mesh.LinksChanged();
    }

    /// <summary>It says goodbye, or the others have decided to remove it, which it hears of later if it runs at all.</summary>
    public void Go(bool removed)
    {
        IsGone = true;
        mesh.LinksChanged();
        mesh.After(this, removed ? mesh.Between(0.1, 2) : TimeSpan.Zero, () => Do(supervisor => supervisor.Retire(mesh.Now)));
    }

    void IAkkaHost.After(TimeSpan delay, Action action) => mesh.After(this, delay, action);

    void IAkkaHost.Send(AkkaNode from, NodeId to, Action<AkkaNode> message) => mesh.Send(from, to, message);

    public void WhenResumed(Action action) => _whenResumed.Add(action);

    public void HearOfMembers()
    {
        AkkaNode? from = _admin;
        mesh.After(this, TimeSpan.Zero, () =>
        {
            if (from == Admin && from is not null)
            {
                Do(supervisor => supervisor.See(mesh.Now, from.Members, from.HasConverged));
            }
        });
    }

    public void HearOfQuarantine()
    {
        if (mesh.Broken != AdminSupervisorSabotage.QuarantineIsIgnored)
        {
            Do(supervisor => supervisor.ShutOut(mesh.Now));
        }
    }

    public void HearOfEnd() => Do(supervisor => supervisor.ShutOut(mesh.Now));

    public void HearOfHosts() => Do(supervisor => supervisor.See(mesh.Now, Sight.View));

    private void Do(Func<AdminSupervisor, IReadOnlyList<AdminSupervisorEffect>> input) => ((IAkkaHost)this).Obey(AdminSupervisor, input(AdminSupervisor));

    public void Carry(AdminSupervisorEffect effect)
    {
        mesh.Note($"       {this}: {effect}");
        switch (effect)
        {
            case AdminSupervisorEffect.Found:
                _admin!.Join(Id);
                break;
            case AdminSupervisorEffect.Join join:
                _admin!.Join(join.Host);
                break;
            case AdminSupervisorEffect.Down when mesh.Broken == AdminSupervisorSabotage.NobodyDowns:
                break;
            case AdminSupervisorEffect.Down down:
                _admin!.Down(down.Host);
                break;
            case AdminSupervisorEffect.Restart when mesh.Broken == AdminSupervisorSabotage.IslandsStay && Admin is not null:
                break;
            case AdminSupervisorEffect.Restart:
                Restarts++;
                Start(End() + mesh.Between(0.3, 1.5));
                break;
            case AdminSupervisorEffect.End:
                End();
                break;
            case AdminSupervisorEffect.Announce announce:
                Place = announce.Place;
                Announcements++;
                mesh.Spread(this);
                break;
            default:
                throw new InvalidOperationException($"unknown effect {effect}");
        }
    }

    private void Start(TimeSpan after) => mesh.After(this, after, () =>
    {
        _admin = new AkkaNode(this, (uint)(mesh.Random.NextUInt64() >> 32) | 1);
        _admin.Begin();
        Do(supervisor => supervisor.Started(mesh.Now, _admin.Self.Start));
        if (mesh.Broken == AdminSupervisorSabotage.EverybodyFounds)
        {
            _admin.Join(Id);
        }
    });

    /// <returns>How long it takes.</returns>
    private TimeSpan End()
    {
        if (Admin is not { } ending)
        {
            return TimeSpan.Zero;
        }

        // Akka gives a member that was not declared down ten seconds to say goodbye.
        TimeSpan time = TimeSpan.FromSeconds(mesh.Broken == AdminSupervisorSabotage.EndsInSilence ? 10 : 1);
        if (mesh.Broken != AdminSupervisorSabotage.EndsInSilence)
        {
            ending.Down(Id);
        }

        mesh.After(this, time, ending.End);
        return time;
    }

    public override string ToString() => $"host {Id.Value}";
}
