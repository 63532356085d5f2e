using System.Text.Json;
using MeshNet.Contracts;

namespace MeshNet.Node.Tests.Api;

/// <summary>After an upgrade the command line may ask a daemon of an earlier version, which does not say everything.</summary>
public sealed class EarlierDaemonTests
{
    [Fact]
    public void What_is_not_said_is_empty()
    {
        NetworkRow network = JsonSerializer.Deserialize("""{"Id":"1","Name":"demo","Subnet":"10.0.0.0/24"}""", ModelJson.Default.NetworkRow)!;
        EndpointRow endpoint = JsonSerializer.Deserialize("""{"Id":"1","Network":"demo","Name":"web"}""", ModelJson.Default.EndpointRow)!;
        StatusReport status = JsonSerializer.Deserialize("{}", ModelJson.Default.StatusReport)!;

        Assert.Equal(("", "", ""), (network.IPv6Subnet, endpoint.IPv6Address, status.Underlay));
        Assert.Empty(status.ProblemDetails);
        Assert.Empty(status.Paths);
    }
}
