using Akka.Event;
using MeshNet.Actors.Tests.Driver;

namespace MeshNet.Actors.Tests;

/// <summary>What a kernel feature gets without writing it. The feature here keeps the number of hosts in a kernel of one value.</summary>
public sealed class ReconcilerTests : ActorTestKit
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly Kernel _kernel = new();
    private readonly TestProbe _events;

    public ReconcilerTests()
    {
        _events = CreateTestProbe();
        Sys.EventStream.Subscribe<MeshEvent>(_events.Ref);
    }

    [Fact]
    public void What_is_built_at_the_start_or_for_a_change_is_no_repair()
    {
        Start(hosts: 2);
        Publish(hosts: 3);
        Advance(Interval * 3);

        Assert.Equal("3", _kernel.Value);
        Assert.Equal((0, ""), Repairs("sample"));
        _events.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void Drift_is_repaired_counted_published_and_noted()
    {
        Start(hosts: 2);
        _kernel.Value = "";

        Advance(Interval);

        Assert.Equal((1, "wrote 2"), Repairs("sample"));
        Assert.Equal(new(EventKind.Repaired, "sample", "the sample: kernel state was changed outside meshnet and repaired: wrote 2"), _events.ExpectMsg<MeshEvent>());
    }

    [Fact]
    public void An_edit_without_effect_is_a_problem_and_no_repair()
    {
        Start(hosts: 2);
        (_kernel.Value, _kernel.IgnoresWrites) = ("", true);

        Do(() => Sys.ActorSelection("/user/sample").Tell(new KernelChanged()));
        Advance(TimeSpan.FromMilliseconds(1));

        Assert.Equal((0, ""), Repairs("sample"));
        Assert.Contains("its repair does not last", Assert.Single(Problems), StringComparison.Ordinal);
        _events.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void An_error_is_a_problem_until_a_retry_succeeds_and_ends_with_its_actor()
    {
        _kernel.Error = "no memory";
        IActorRef actor = Start(hosts: 2);
        Assert.Equal(["the sample: no memory"], Problems);

        _kernel.Error = null;
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("2", _kernel.Value);
        Assert.Empty(Problems);

        _kernel.Error = "no memory";
        Publish(hosts: 3);
        Assert.Single(Problems);
        Do(() => Sys.Stop(actor));
        Assert.Empty(Problems);
    }

    [Fact]
    public void A_hundred_reconcilers_neither_resync_nor_retry_together()
    {
        for (int number = 0; number < 100; number++)
        {
            Sys.ActorOf(PropsFactory.Create(() => new Sample(_kernel)), $"network-{number}");
        }

        Publish(hosts: 2);
        int[] resyncs = PassesPerStep(Interval, steps: 300);
        Assert.Equal(100, resyncs.Sum());
        Assert.InRange(resyncs.Max(), 1, 5);

        _kernel.Error = "no memory";
        Publish(hosts: 3);
        int[] retries = PassesPerStep(TimeSpan.FromSeconds(1), steps: 20);
        Assert.Equal(100, retries.Sum());
        Assert.InRange(retries.Max(), 1, 40);
    }

    private int[] PassesPerStep(TimeSpan span, int steps) =>
    [
        .. Enumerable.Range(0, steps).Select(_ =>
        {
            _kernel.Passes = 0;
            Advance(span / steps);
            return _kernel.Passes;
        }),
    ];

    private IActorRef Start(int hosts)
    {
        IActorRef actor = Sys.ActorOf(PropsFactory.Create(() => new Sample(_kernel)), "sample");
        Publish(hosts);
        return actor;
    }

    private void Publish(int hosts)
    {
        RunUntilIdle();
        Do(() => Sys.EventStream.Publish(Mesh.OfNodes(hosts).View()));
    }

    private sealed class Kernel
    {
        public string Value { get; set; } = "";

        public string? Error { get; set; }

        public bool IgnoresWrites { get; set; }

        public int Passes { get; set; }
    }

    private sealed class Sample(Kernel kernel) : Reconciler<string>(new("sample", Interval), ActorRefs.Nobody)
    {
        protected override string Title => "the sample";

        protected override string Desire() => $"{View!.Nodes.Count}";

        protected override KernelResult Apply(string desired)
        {
            kernel.Passes++;
            if (kernel.Error is { } error)
            {
                return new KernelResult().Failed(KernelObject.Setting, "sample", error);
            }

            string? edit = kernel.Value == desired ? null : $"wrote {desired}";
            kernel.Value = kernel.IgnoresWrites ? kernel.Value : desired;
            return new KernelResult().Edited(edit);
        }
    }
}
