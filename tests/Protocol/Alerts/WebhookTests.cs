using System.Text.Json.Nodes;
using MeshNet.Protocol.Alerts;
using MeshNet.Protocol.Tests.Mesh;

namespace MeshNet.Protocol.Tests.Alerts;

public sealed class WebhookTests
{
    private readonly PostSchedule _schedule = new();

    [Fact]
    public void A_label_stays_text()
    {
        JsonNode post = JsonNode.Parse(WebhookBody.Encode("Problem on a: '` <!channel> @all [x](https://x.example)'"))!;

        Assert.Equal("Problem on a: `'' &lt;!channel&gt; @all [x](https[:]//x.example)'`", $"{post["text"]}");
        Assert.Equal("Problem on a: '` <!channel> @all [x](https[:]//x.example)'", $"{post["message"]}");
    }

    [Fact]
    public void Retry_After_holds_for_new_messages_and_for_the_other_hosts()
    {
        _schedule.Note(new("busy", 429, TimeSpan.FromSeconds(120)), TimeSpan.Zero);

        Assert.False(_schedule.IsDue(TimeSpan.FromSeconds(119), isNew: true));
        Assert.False(_schedule.HandsOver(TimeSpan.FromSeconds(119)));
        Assert.True(_schedule.IsDue(TimeSpan.FromSeconds(120), isNew: false));
    }

    [Theory]
    [InlineData(400, false)]
    [InlineData(413, false)]
    [InlineData(403, true)]
    [InlineData(0, true)]
    public void Another_host_takes_over_unless_the_server_objects_to_the_content(int status, bool handsOver)
    {
        _schedule.Note(new("refused", status), TimeSpan.Zero);

        Assert.Equal(handsOver, _schedule.HandsOver(TimeSpan.Zero));
    }

    [Fact]
    public void Lines_that_were_refused_together_with_a_bad_one_wait_for_no_pause()
    {
        Alert[] alerts = [new("a", "", "bad"), new("b", "", "bad too"), new("c", "", "good"), new("d", "", "good too")];
        HashSet<string> none = [];
        AlertEnds ends = new(AlertMesh.View(["a"]), AlertMesh.Members(["a"]), none, none);
        AlertLog log = new();

        // Three polls to begin, the last with the whole post, and then one for each line.
        foreach (TimeSpan now in Enumerable.Range(0, 7).Select(poll => TimeSpan.FromSeconds(10 * poll)))
        {
            if (log.Poll(alerts, ends, now) is not { } message || !_schedule.IsDue(now, message.IsNew))
            {
                continue;
            }

            bool isRefused = message.Text.Contains("bad", StringComparison.Ordinal);
            _schedule.Note(isRefused ? new("refused", 400) : null, now);
            if (isRefused)
            {
                log.Refuse(message);
            }
            else
            {
                log.Confirm(message, now);
            }
        }

        Assert.Equal(["c", "d"], log.Posted.Open);
    }

    [Fact]
    public void A_wrong_password_is_tried_less_and_less_often()
    {
        List<int> attempts = [];
        IEnumerable<int> seconds = Enumerable.Range(0, 1000);
        foreach (int second in seconds.Where(one => _schedule.IsDue(TimeSpan.FromSeconds(one), isNew: true)))
        {
            attempts.Add(second);
            _schedule.Note(new("refused", 401), TimeSpan.FromSeconds(second));
        }

        Assert.Equal([0, 15, 45, 105, 225, 465, 765], attempts);
    }

    [Fact]
    public void A_service_is_repaired_only_by_a_healthy_container()
    {
        StateMachineCluster cluster = new(1);
        cluster.MakeNetwork(0, "demo");
        EndpointId id = new(7);
        AttachContainer db = new("demo", id, "db", "d", [], null);
        cluster.Ask<EndpointBound>(0, db with { Health = EndpointHealth.Unhealthy });
        MembershipView members = AlertMesh.Members(["a"]);
        string title = Assert.Single(ServiceAlerts.AddTo([], cluster.Machine(0).View, members)).Title;
        Assert.Equal(AlertEnd.Unseen, Judge());

        cluster.Ask<Acknowledged>(0, new DeleteEndpoint(id));
        Assert.Equal(AlertEnd.Gone, Judge());

        cluster.Ask<EndpointBound>(0, db);
        Assert.Equal(AlertEnd.Repaired, Judge());

        AlertEnd Judge()
        {
            HashSet<string> none = [];
            return new AlertEnds(cluster.Machine(0).View, members, none, none).Judge(title, []);
        }
    }
}
