using System.Net.Http.Headers;

namespace MeshNet.Node.Tests.Api;

/// <summary>Too much of anything gets an answer that says so, and the next client is served.</summary>
public sealed class RequestLimitsTests
{
    [Fact]
    public async Task A_client_that_asks_too_often_is_told_to_wait()
    {
        await using Served served = await Served.StartAsync(settings => settings with { RequestsPerSecond = 1 });
        HttpClient client = served.Connect();
        List<HttpResponseMessage> responses = [];

        // Twice the rate may come at once; a machine that is so slow that a second passes in between asks again.
        while (responses.Count < 1000 && !responses.Exists(response => response.StatusCode == HttpStatusCode.TooManyRequests))
        {
            responses.Add(await client.GetAsync(new Uri("/alive", UriKind.Relative)));
        }

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK], responses.Take(2).Select(response => response.StatusCode));
        Assert.Equal(HttpStatusCode.TooManyRequests, responses[^1].StatusCode);
        Assert.Equal("1", responses[^1].Headers.RetryAfter!.ToString());
        Assert.Contains("more than 1 requests a second come from 127.0.0.1", await responses[^1].Content.ReadAsStringAsync(), StringComparison.Ordinal);
        responses.ForEach(response => response.Dispose());
        Assert.Equal(HttpStatusCode.OK, (await served.ConnectLocally().GetAsync(new Uri("/alive", UriKind.Relative))).StatusCode);
    }

    [Fact]
    public async Task Only_so_many_streams_are_open_and_a_closed_one_makes_room()
    {
        await using Served served = await Served.StartAsync(settings => settings with { StreamsMax = 1 });
        HttpClient client = served.Connect();
        Uri events = new("/cluster/domain-events", UriKind.Relative);
        HttpResponseMessage first = await client.GetAsync(events, HttpCompletionOption.ResponseHeadersRead);

        using (HttpResponseMessage second = await client.GetAsync(events, HttpCompletionOption.ResponseHeadersRead))
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, second.StatusCode);
            Assert.Contains("meshnet.management.streams-max", await second.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        served.Control.Publish(ended: true);
        await first.Content.ReadAsStringAsync();
        first.Dispose();
        HttpStatusCode next;
        do
        {
            // The place is free a moment after the end of the answer has arrived.
            using HttpResponseMessage third = await client.GetAsync(events, HttpCompletionOption.ResponseHeadersRead);
            next = third.StatusCode;
        }
        while (next == HttpStatusCode.ServiceUnavailable);
        Assert.Equal(HttpStatusCode.OK, next);
    }

    [Fact]
    public async Task A_form_that_ends_too_soon_is_the_client_s_mistake()
    {
        await using Served served = await Served.StartAsync();
        using StringContent form = new("--part\r\n");
        form.Headers.ContentType = MediaTypeHeaderValue.Parse("multipart/form-data; boundary=part");
        using HttpResponseMessage response = await served.ConnectLocally().PutAsync(new Uri("/cluster", UriKind.Relative), form);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("the form cannot be read", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_form_without_end_is_not_read()
    {
        await using Served served = await Served.StartAsync();
        using FormUrlEncodedContent form = new([new("operation", new string('x', 1024 * 1024))]);

        // Without waiting for the server's consent, the client may still be writing when the connection is closed.
        HttpClient client = served.Connect(Served.Token, new() { Expect100ContinueTimeout = TimeSpan.FromMinutes(1) });
        client.DefaultRequestHeaders.ExpectContinue = true;

        using HttpResponseMessage response = await client.PutAsync(new Uri("/cluster", UriKind.Relative), form);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
    }

    [Fact]
    public async Task A_base_path_stands_before_everything()
    {
        await using Served served = await Served.StartAsync(settings => settings with { BasePath = "/hosts/one" });
        HttpClient client = served.Connect();

        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync(new Uri("/hosts/one/cluster/members", UriKind.Relative))).StatusCode);
        using HttpResponseMessage without = await client.GetAsync(new Uri("/cluster/members", UriKind.Relative));
        Assert.Equal(HttpStatusCode.NotFound, without.StatusCode);
        Assert.Contains("every path here begins with /hosts/one", await without.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
