using System.Text;
using MeshNet.Daemon.AkkaManagement;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Tests.Api.AkkaManagement;

/// <summary>What happens to members, in Akka's words and as its Management API streams it.</summary>
public sealed class DomainEventsTests
{
    private readonly FakeControl _control = new();

    [Fact]
    public async Task Who_begins_to_listen_hears_how_things_are_and_then_what_happens()
    {
        await using Served served = await Served.StartAsync();
        using HttpResponseMessage response = await served.Connect().GetAsync(
            new Uri("/cluster/domain-events", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
        served.Control.Set(2, MemberStatus.Alive);
        served.Control.Publish();
        served.Control.Publish(ended: true);

        Assert.Equal("text/event-stream", response.Content.Headers.ContentType!.MediaType);
        Assert.Equal(
            """
            event: UnreachableMember
            data: {"type":"UnreachableMember","member":{"uniqueAddress":{"address":"akka://meshnet@192.0.2.20:7947","longUid":7},"status":"Down","roles":[],"dataCenter":"default"}}

            event: MemberUp
            data: {"type":"MemberUp","member":{"uniqueAddress":{"address":"akka://meshnet@192.0.2.10:7947","longUid":7},"status":"Up","roles":[],"dataCenter":"default"}}

            event: MemberDowned
            data: {"type":"MemberDowned","member":{"uniqueAddress":{"address":"akka://meshnet@192.0.2.20:7947","longUid":7},"status":"Down","roles":[],"dataCenter":"default"}}

            event: LeaderChanged
            data: {"type":"LeaderChanged","address":"akka://meshnet@192.0.2.10:7947"}

            event: ReachableMember
            data: {"type":"ReachableMember","member":{"uniqueAddress":{"address":"akka://meshnet@192.0.2.20:7947","longUid":7},"status":"Up","roles":[],"dataCenter":"default"}}

            event: MemberUp
            data: {"type":"MemberUp","member":{"uniqueAddress":{"address":"akka://meshnet@192.0.2.20:7947","longUid":7},"status":"Up","roles":[],"dataCenter":"default"}}


            """,
            await response.Content.ReadAsStringAsync());
        Assert.Equal(0, served.Control.Watchers);
    }

    [Theory]
    [InlineData("?type=ReachabilityEvent", "UnreachableMember")]
    [InlineData("?type=MemberUp&type=LeaderChanged", "MemberUp LeaderChanged")]
    [InlineData("?type=MemberEvent", "MemberUp MemberDowned")]
    [InlineData("?type=ClusterDomainEvent", "UnreachableMember MemberUp MemberDowned LeaderChanged")]
    [InlineData("?type=UnreachableDataCenter", "")]
    public async Task Only_the_types_asked_for_come(string query, string types)
    {
        await using Served served = await Served.StartAsync();
        using HttpResponseMessage response = await served.Connect().GetAsync(
            new Uri($"/cluster/domain-events{query}", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
        served.Control.Publish(ended: true);

        string[] lines = (await response.Content.ReadAsStringAsync()).Split('\n');
        Assert.Equal(types, string.Join(' ', lines.Where(line => line.StartsWith("event: ", StringComparison.Ordinal)).Select(line => line["event: ".Length..])));
    }

    [Fact]
    public async Task A_type_that_there_is_not_is_refused()
    {
        await using Served served = await Served.StartAsync();

        using HttpResponseMessage response = await served.Connect().GetAsync(new Uri("/cluster/domain-events?type=MemberUpp", UriKind.Relative));

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("there is no event type 'MemberUpp'", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <summary>It reads nothing while far more happens than all buffers on the way hold.</summary>
    [Fact]
    public async Task A_client_that_reads_too_slowly_is_cut_off_and_holds_nobody_up()
    {
        await using Served served = await Served.StartAsync();
        using HttpResponseMessage response = await served.Connect().GetAsync(
            new Uri("/cluster/domain-events", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
        for (int number = 3; number < 500; number++)
        {
            served.Control.Add(number, MemberStatus.Alive, $"198.51.{number / 250}.{(number % 250) + 1}:7947");
        }

        for (int happened = 0; happened < 4 * EventStream<MembershipView>.WaitingMax; happened++)
        {
            served.Control.Restart();
            served.Control.Publish();
        }

        await Assert.ThrowsAnyAsync<Exception>(() => response.Content.CopyToAsync(Stream.Null));
        Assert.Contains(served.Failures, failure => failure.Status == 408 && failure.Cause.Contains("reads too slowly", StringComparison.Ordinal));
    }

    [Fact]
    public void Saying_goodbye_is_told_from_being_taken_out()
    {
        _control.Add(1, MemberStatus.Alive, "192.0.2.10:7947");
        _control.Add(2, MemberStatus.Alive, "192.0.2.20:7947");
        _control.Add(3, MemberStatus.Dead, "192.0.2.30:7947");
        MembershipView before = _control.View;
        _control.Set(2, MemberStatus.Left);
        _control.Members.RemoveAt(2);

        Assert.Equal(
            ["MemberLeft 192.0.2.20 Leaving", "MemberRemoved 192.0.2.20 Removed was Leaving", "MemberRemoved 192.0.2.30 Removed was Down"],
            DomainEvents.Between(before, _control.View).Select(Show));
    }

    [Fact]
    public void A_daemon_that_started_anew_is_another_member()
    {
        _control.Add(1, MemberStatus.Alive, "192.0.2.10:7947");
        _control.Add(2, MemberStatus.Alive, "192.0.2.20:7947", nonce: 1);
        MembershipView before = _control.View;
        _control.Members.RemoveAt(1);
        _control.Add(2, MemberStatus.Alive, "192.0.2.20:7947", nonce: 2);

        Assert.Equal(["MemberRemoved 192.0.2.20 Removed was Up", "MemberUp 192.0.2.20 Up"], DomainEvents.Between(before, _control.View).Select(Show));
    }

    [Fact]
    public void Leaving_ends_the_story()
    {
        _control.Add(1, MemberStatus.Alive, "192.0.2.10:7947");
        MembershipView before = _control.View;
        _control.Set(1, MemberStatus.Left);

        Assert.Equal("ClusterShuttingDown", DomainEvents.Between(before, _control.View).Last().Type);
        Assert.Empty(DomainEvents.Between(before, before));
    }

    [Fact]
    public async Task A_quiet_stream_shows_that_it_lives()
    {
        DefaultHttpContext context = new();
        using MemoryStream body = new();
        context.Response.Body = body;
        EventStream<int> stream = new(TimeSpan.FromMilliseconds(1));

        Task sending = stream.SendAsync(context, _ => []);
        SpinWait.SpinUntil(() => body.Length >= 6, TimeSpan.FromSeconds(30));
        stream.End();
        await sending;

        Assert.StartsWith(":\n\n:\n\n", Encoding.UTF8.GetString(body.ToArray()), StringComparison.Ordinal);
    }

    private static string Show(DomainEvent happened) =>
        $"{happened.Type} {happened.Member!.UniqueAddress.Address.Split('@', ':')[2]} {happened.Member.Status}"
        + (happened.PreviousStatus is { } former ? $" was {former}" : "");
}
