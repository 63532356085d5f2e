using Akka.Actor;
using MeshNet.Protocol.AdminCluster;
using MeshNet.Protocol.Tests.AdminCluster;

namespace MeshNet.Simulation.Admin;

/// <summary>
/// A daemon's admin system. The steward that rules it is the daemon's own, and follows the daemon's own membership. Akka.Cluster does not run in
/// virtual time, and is imitated as it was measured.
/// </summary>
internal sealed class AdminActor : ReceiveActor, IAkkaHost
{
    private readonly World _world;
    private readonly Host _host;
    private readonly IActorRef _membership;
    private readonly IActorRef _self = Context.Self;
    private readonly IScheduler _scheduler = Context.System.Scheduler;
    private AkkaNode? _admin;

    public AdminActor(World world, Host host, IActorRef membership, SplitMix64 random)
    {
        (_world, _host, _membership, Random, AdminSupervisor) = (world, host, membership, random, new AdminSupervisor(new AdminSupervisorOptions(), host.Id));
        Receive<MembershipView>(view => Do(AdminSupervisor.See(Now, view)));
        Receive<MembershipEvent.RemovedByOthers>(_ => Do(AdminSupervisor.Retire(Now)));
        Receive<Step>(step => step.Action());
        Receive<Heard>(_ => _admin is { HasEnded: false }, heard => heard.Message(_admin!));
        Receive<Heard>(_ => { });
        Receive<Restart>(_ => Do(AdminSupervisor.ShutOut(Now)));
    }

    public NodeId Id => _host.Id;

    public AdminSupervisor AdminSupervisor { get; }

    public TimeSpan Now => _world.Now;

    public SplitMix64 Random { get; }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(MembershipView));
        Context.System.EventStream.Subscribe(Self, typeof(MembershipEvent.RemovedByOthers));
        _membership.Tell(new GetMembershipView());
        Begin(TimeSpan.Zero);
    }

    public void After(TimeSpan delay, Action action) => _scheduler.ScheduleTellOnce(delay, _self, new Step(action), ActorRefs.NoSender);

    /// <summary>By a stream, which needs both ways.</summary>
    public void Send(AkkaNode from, NodeId to, Action<AkkaNode> message)
    {
        Host? receiver = _world.Members.FirstOrDefault(host => host.Id == to);
        _world.Loop.Schedule(TimeSpan.FromMilliseconds(1 + Random.Next(10)), () =>
        {
            if (!from.HasEnded && receiver is not null && _world.Underlay.IsOpen(_host.Index, receiver.Index))
            {
                receiver.AdminActor?.Tell(new Heard(message));
            }
        });
    }

    public void HearOfMembers()
    {
        AkkaNode? from = _admin;
        After(TimeSpan.Zero, () =>
        {
            if (from is { HasEnded: false } && from == _admin)
            {
                Do(AdminSupervisor.See(Now, from.Members, from.HasConverged));
            }
        });
    }

    public void HearOfQuarantine() => Do(AdminSupervisor.ShutOut(Now));

    public void HearOfEnd() => Do(AdminSupervisor.ShutOut(Now));

    private void Do(IReadOnlyList<AdminSupervisorEffect> effects) => ((IAkkaHost)this).Obey(AdminSupervisor, effects);

    public void Carry(AdminSupervisorEffect effect)
    {
        switch (effect)
        {
            case AdminSupervisorEffect.Found:
                _admin!.Join(Id);
                break;
            case AdminSupervisorEffect.Join join:
                _admin!.Join(join.Host);
                break;
            case AdminSupervisorEffect.Down down:
                _admin!.Down(down.Host);
                break;
            case AdminSupervisorEffect.Restart:
                Begin(End());
                break;
            case AdminSupervisorEffect.End:
                End();
                break;
            case AdminSupervisorEffect.Announce announce:
                _membership.Tell(new MoveAdmin(announce.Place));
                break;
            default:
                throw new InvalidOperationException($"unknown effect {effect}");
        }
    }

    private void Begin(TimeSpan after) => After(after + TimeSpan.FromMilliseconds(300 + Random.Next(1200)), () =>
    {
        _host.Admin = _admin = new AkkaNode(this, (uint)(Random.NextUInt64() >> 32) | 1);
        _admin.Begin();
        Do(AdminSupervisor.Started(Now, _admin.Self.Start));
    });

    /// <returns>How long it takes.</returns>
    private TimeSpan End()
    {
        if (_admin is not { HasEnded: false } ending)
        {
            return TimeSpan.Zero;
        }

        ending.Down(Id);
        After(TimeSpan.FromSeconds(1), ending.End);
        return TimeSpan.FromSeconds(1);
    }

    /// <summary>The admin system fails, and nothing else of the daemon.</summary>
    internal sealed record Restart;

    private sealed record Step(Action Action);

    private sealed record Heard(Action<AkkaNode> Message);
}
