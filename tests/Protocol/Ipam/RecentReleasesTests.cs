using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Tests.Ipam;

public sealed class RecentReleasesTests
{
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);
    private static readonly NetworkId Demo = new(7);

    private readonly RecentReleases _releases = new();

    [Fact]
    public void A_release_is_remembered_for_as_long_as_anybody_asks()
    {
        Release(1, second: 0);
        Release(1, second: 0);
        Release(2, second: 20);
        Release(1, second: 25);
        Release(3, second: 40);
        Assert.Equal([1u, 2u, 3u], _releases.Since(Demo, TimeSpan.FromSeconds(10)));
        Release(4, second: 52);
        Assert.Equal([1u, 3u, 4u], _releases.Since(Demo, TimeSpan.Zero));
    }

    [Fact]
    public void An_older_release_that_makes_room_takes_no_newer_one_of_its_address_along()
    {
        Release(1, second: 1);
        for (uint other = 2; other <= 65_536; other++)
        {
            Release(other, second: 1);
        }

        Release(1, second: 2);
        Assert.Equal([1u], _releases.Since(Demo, TimeSpan.FromSeconds(1)));
    }

    private void Release(uint address, int second)
    {
        EndpointRecord record = new("", 1, address, MacAddress.Zero, 1, 1, "", [], EndpointHealth.None);
        _releases.Apply(
            new RecordChange(new NodeId(1), RecordKey.Endpoint(Demo, new EndpointId(address)), record.Encode(), null), TimeSpan.FromSeconds(second), Memory);
    }
}
