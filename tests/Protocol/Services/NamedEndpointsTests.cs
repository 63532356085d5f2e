using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Tests.Services;

/// <summary>Which of the containers that share a name are in the answer.</summary>
public sealed class NamedEndpointsTests
{
    [Theory]
    [InlineData("Healthy None Healthy/dead", 0u, 1u)]
    [InlineData("Healthy/dead Unhealthy", 1u)]
    [InlineData("Healthy/dead Unhealthy/dead None/dead", 0u, 2u)]
    [InlineData("Paused None", 1u)]
    [InlineData("Paused Starting", 1u)]
    [InlineData("Paused", 0u)]
    [InlineData("None/dead", 0u)]
    public void The_containers_most_likely_to_answer_are_given(string containers, params uint[] expected)
    {
        NamedEndpoints named = new([.. containers.Split(' ').Select((text, index) => Endpoint((uint)index, text.Split('/')))]);
        Assert.Equal(expected, named.Addresses);
    }

    private static EndpointView Endpoint(uint address, string[] state) =>
        new(new(address), new(1), new EndpointRecord("", 1, address, MacAddress.Zero, 1, 1, "", [], Enum.Parse<EndpointHealth>(state[0])))
        {
            IsOnDeadHost = state is [_, "dead"],
        };
}
