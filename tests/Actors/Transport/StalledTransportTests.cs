using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.TestKit.Xunit2;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Tests.Transport;

/// <summary>On an overloaded host, any amount of time can pass between two readings of the clock.</summary>
public sealed class StalledTransportTests() : TestKit($"akka.scheduler.implementation = \"{typeof(StallingScheduler).AssemblyQualifiedName}\"")
{
    private static readonly Member Self = new(new NodeId(1), "node1", IPEndPoint.Parse("192.0.2.1:7946"), new Incarnation(1, 0), 100, MemberStatus.Alive);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_transport_survives_a_deadline_that_passes_while_its_timer_is_set()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Error));
        for (TimeSpan stall = TimeSpan.FromMilliseconds(10); stall < TimeSpan.FromSeconds(1); stall *= 1.1)
        {
            ((StallingScheduler)Sys.Scheduler).Stall = stall;
            using TransportSession session = new(new(new ClusterId(9), new Keyring(new ClusterSecret(new byte[ClusterSecret.Length])), Self.Id, StartNonce: 100, Port: 7946));
            Props props = PropsFactory.Create(() => new TransportActor(session, new FakePacketNetwork()));
            IActorRef transport = Sys.ActorOf(props.WithDispatcher(Akka.Dispatch.Dispatchers.DefaultDispatcherId));

            transport.Tell(new SendToAddress(IPEndPoint.Parse("192.0.2.2:7946"), new JoinRequest(new MemberClaim(Self))), TestActor);

            // The second question follows the wake-up that the join asks for at once. A failure's log entry would arrive before either answer.
            for (int question = 0; question < 2; question++)
            {
                transport.Tell(new GetTransportStatus(), TestActor);
                await ExpectMsgAsync<TransportStatus>(Timeout);
            }

            await transport.GracefulStop(Timeout);
        }
    }

    /// <summary>Its clock advances at every reading. It checks delays as every scheduler does, but no timer fires.</summary>
    public sealed class StallingScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
    {
        private long _ticks;

        public TimeSpan Stall { get; set; }

        public override TimeSpan MonotonicClock => TimeSpan.FromTicks(Interlocked.Add(ref _ticks, Stall.Ticks));

        public override TimeSpan HighResMonotonicClock => MonotonicClock;

        protected override DateTimeOffset TimeNow => DateTimeOffset.UnixEpoch + MonotonicClock;

        protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
        {
        }

        protected override void InternalScheduleTellRepeatedly(
            TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
        {
        }

        protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable)
        {
        }

        protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable)
        {
        }

        protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable)
        {
        }

        protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable)
        {
        }
    }
}
