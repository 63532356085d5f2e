using System.Text.Json;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Import;

public sealed class ConversionRecordFuzzTests
{
    [Fact]
    public void A_record_without_the_fields_that_came_after_0_6_0_is_read()
    {
        ConversionRecord record = ConversionStore.Parse([.. """
            {"Bridge": {"Id": "b", "Name": "proxy", "Driver": "bridge", "Pools": [], "Options": {}, "Labels": {}},
             "Containers": [{"Id": "c", "Name": "web", "Attachments": [], "Labels": {}, "Dependencies": [],
               "BoundAddresses": []}],
             "Step": "stopping web", "Choices": {"Subnet": "", "Options": {}}}
            """u8]);
        Assert.Empty(record.Stopping);
        Assert.Empty(record.Containers[0].Ports);
        Assert.Empty(record.Containers[0].Contacts);
    }

    [Fact]
    public void A_damaged_record_is_read_or_refused()
    {
        FakeConversionHost host = FakeConversionHost.WithBridge("10.9.0.0/24").Run("web", "--alias=www --ip=10.9.0.7");
        ConversionRecord record = new(host.Networks[0], [.. host.Containers.Values]) { Step = "stopping web" };
        byte[] sample = JsonSerializer.SerializeToUtf8Bytes(record, ConversionJson.Default.ConversionRecord);
        Assert.Equal("10.9.0.7", ConversionStore.Parse(sample).Containers[0].On("proxy")!.FixedAddress);
        foreach (Random random in Fuzz.Rounds())
        {
            byte[] damaged = Fuzz.Damage(random, sample);
            Exception? failure = Record.Exception(() => ConversionStore.Parse(damaged).Bridge.Subnets.ToArray());
            Assert.True(failure is null or JsonException, $"{failure}");
        }
    }
}
