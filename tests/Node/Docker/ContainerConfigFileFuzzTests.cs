using MeshNet.Docker.Engine;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Docker;

public sealed class ContainerConfigFileFuzzTests
{
    private static ReadOnlySpan<byte> Sample => """
        {"State":{"Running":true,"Restarting":true,"Error":"no"},"Name":"/db","NetworkSettings":{"Networks":{
        "yard":{"IPAMConfig":{"IPv4Address":"10.5.0.9"},"Links":["a:b"],"Aliases":["sql"],"DriverOpts":{"k":"v=1"},
        "NetworkID":"7a","GwPriority":5,"MacAddress":"02:00:00:00:00:01","DesiredMacAddress":"02:00:00:00:00:02"},
        "front":{"IPAMConfig":null,"Links":null,"Aliases":null,"DriverOpts":null,"GwPriority":0}}},
        "HasBeenManuallyStopped":true}
        """u8;

    [Fact]
    public void The_settings_that_a_user_gave_are_read()
    {
        ValueArray<string> flags =
            ["--alias=sql", "--link=a:b", "--ip=10.5.0.9", "--driver-opt=k=v=1", "--gw-priority=5"];
        ConfiguredNetwork yard = new("yard", flags) { MacAddress = "02:00:00:00:00:02" };
        StoredContainer db = new("db", Running: false, "no", [yard, new("front", [])])
        {
            IsStoppedByUser = true,
            NetworkIds = ["7a", ""],
        };
        Assert.Equal(db, ContainerConfigFile.Parse([.. Sample]));
        Assert.Equal("v=1", ContainerConfigFile.ToSettings(yard).DriverOpts?["k"]);
    }

    [Fact]
    public void A_damaged_file_is_read_or_refused()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            byte[] damaged = Fuzz.Damage(random, Sample);
            Exception? failure = Record.Exception(() => ContainerConfigFile.RowOf("c", damaged));
            Assert.True(failure is null or IOException, $"{failure}");
        }
    }
}
