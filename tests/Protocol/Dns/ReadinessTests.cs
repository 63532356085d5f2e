using MeshNet.Protocol.Dns;
using static MeshNet.Messages.EndpointHealth;
using static MeshNet.Protocol.Tests.Dns.MeshViews;

namespace MeshNet.Protocol.Tests.Dns;

/// <summary>Which of two replicas a name leads to, for a client and for the first replica itself.</summary>
public sealed class ReadinessTests
{
    [Theory]
    [InlineData(None, NotListening, "1", "1 2")]
    [InlineData(NotListening, NotListening, "1 2", "1 2")]
    [InlineData(Healthy, Listening, "1", "1 2")]
    [InlineData(Starting, Listening, "2", "1 2")]
    [InlineData(Healthy, Unhealthy, "1", "1 2")]
    [InlineData(Stopping, Starting, "2", "1 2")]
    [InlineData(Stopping, NotListening, "2", "1 2")]
    [InlineData(Stopping, Exited, "1", "1")]
    public void A_name_prefers_who_listens(EndpointHealth first, EndpointHealth second, string client, string peer)
    {
        EndpointView[] replicas = [Replica(1, first), Replica(2, second)];
        NetworkNames names = new(Network(1, "demo", "10.0.0.0/24", replicas));

        Assert.Equal(client, Ask(new([names])));
        Assert.Equal(peer, Ask(new([names]) { Own = [replicas[0].Id] }));
    }

    private static EndpointView Replica(uint number, EndpointHealth health)
    {
        EndpointView endpoint = Endpoint(number, $"c{number}", $"10.0.0.{number}", aliases: ["web"]);
        return endpoint with { Record = endpoint.Record with { Health = health } };
    }

    private static string Ask(NameTable table)
    {
        NameAnswer answer = table.Find(new DnsQuestion("tasks.web", DnsType.A, DnsClass.Internet));
        return string.Join(' ', answer.Addresses.Select(address => address % 256));
    }
}
