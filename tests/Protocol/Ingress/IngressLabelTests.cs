using MeshNet.Protocol.Ingress;

namespace MeshNet.Protocol.Tests.Ingress;

public sealed class IngressLabelTests
{
    [Theory]
    [InlineData("80:8080/tcp", "80/tcp 8080")]
    [InlineData("80:8080", "80/tcp 8080")]
    [InlineData("80/TCP", "80/tcp 80")]
    [InlineData(" 443 , 53/udp,53", "443/tcp 443, 53/udp 53, 53/tcp 53")]
    [InlineData("27000-27019/udp, 21, 5-5", "21/tcp 21, 5/tcp 5, 27000-27019/udp 27000")]
    [InlineData("8000-8009:9000-9009, 1-65535:1-65535/udp@edge-1", "8000-8009/tcp 9000, 1-65535/udp 1")]
    public void Ports_are_written_as_for_docker(string label, string expected)
    {
        (ImmutableArray<IngressPort> ports, string? problem) = IngressLabel.Read(label);
        Assert.Null(problem);
        Assert.Equal(expected, string.Join(", ", ports.Select(port => $"{port.Place} {port.ContainerPort}")));
    }

    [Theory]
    [InlineData("http", "has the invalid entry 'http', which is ignored: write it like '80:8080/tcp', host port first")]
    [InlineData("80, 127.0.0.1:81:81", "has the invalid entry '127.0.0.1:81:81', which")]
    [InlineData("80, 0:81", "has the invalid entry '0:81', which")]
    [InlineData("80, 81:65536", "has the invalid entry '81:65536', which")]
    [InlineData("80, 8010-8000", "has the invalid entry '8010-8000', which is ignored: write a range like")]
    [InlineData("80, 90-99:90", "has the invalid entry '90-99:90', which is ignored: write a range like")]
    [InlineData("80, 70-90", "has port 80/tcp twice")]
    [InlineData("80, 2000-4000:3000-5000", "has the entry '2000-4000:3000-5000', which is ignored: a range of more")]
    [InlineData("80, 81/sctp", "has the invalid entry '81/sctp', which")]
    [InlineData("80, 81/tcp/udp", "has the invalid entry '81/tcp/udp', which")]
    [InlineData("80, :81", "has the invalid entry ':81', which")]
    [InlineData("80:1, 80:2", "has port 80/tcp twice, and only the first applies")]
    [InlineData(" , ", "is empty")]
    [InlineData("1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17", "has 17 ports, and only the first 16 apply")]
    public void What_cannot_be_had_is_said_and_the_rest_holds(string label, string expected)
    {
        (ImmutableArray<IngressPort> ports, string? problem) = IngressLabel.Read(label);
        Assert.StartsWith(expected, problem, StringComparison.Ordinal);
        Assert.InRange(ports.Length, 0, IngressLabel.PortsMax);
        Assert.Equal(label.Contains("80", StringComparison.Ordinal), ports is [{ Port: 80 }]);
    }
}
