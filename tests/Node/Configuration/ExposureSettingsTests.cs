using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Node.Tests.Configuration;

public sealed class ExposureSettingsTests
{
    [Fact]
    public void Subnets_addresses_and_ports_are_read_as_people_write_them()
    {
        MeshNetSettings settings = Read("""overlay.trusted-subnets = [192.0.2.7, "2001:db8::/32"], ingress.ports = [443, 53/UDP, 8000-8099/tcp]""");

        Assert.Equal([IPNetwork.Parse("192.0.2.7/32"), IPNetwork.Parse("2001:db8::/32")], settings.ClearText.Trusted.AsEnumerable());
        Assert.Equal([new("tcp", 443, 443), new("udp", 443, 443), new("udp", 53, 53), new("tcp", 8000, 8099)], settings.Ingress.Ports.AsEnumerable());
    }

    [Theory]
    [InlineData("overlay.trusted-subnets", "192.0.2.0/33")]
    [InlineData("overlay.trusted-subnets", "192.0.2/24")]
    [InlineData("ingress.addresses", "eth0")]
    [InlineData("ingress.ports", "90-80")]
    [InlineData("ingress.ports", "80/sctp")]
    public void A_wrong_entry_is_named(string key, string entry) =>
        Assert.Contains($"'{entry}'", Assert.Throws<HoconException>(() => Read($"{key} = [\"{entry}\"]")).Message, StringComparison.Ordinal);

    private static MeshNetSettings Read(string settings)
    {
        string file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, $"meshnet {{ {settings} }}");
            return SettingsLoader.Load(file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
