using System.Text;
using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Configuration;

/// <summary>Settings as people type and save them give the same result as the clean form, or an error that names the cause.</summary>
public sealed class TypedSettingsTests : IDisposable
{
    private const string Clean = "# mine\nmeshnet.log-level = debug\nmeshnet.admin.enabled = false\n";

    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<byte[]> Saved =>
    [
        Encoding.UTF8.GetBytes(Clean.Replace("debug", "DEBUG", StringComparison.Ordinal).Replace("false", "FALSE", StringComparison.Ordinal)),
        Encoding.UTF8.GetBytes(Clean.Replace("\n", "\r\n", StringComparison.Ordinal)),
        Encoding.UTF8.GetBytes(Clean.Replace('\n', '\r')),
        Encoding.UTF8.GetBytes($"\uFEFF{Clean}"),
        Encoding.Unicode.GetBytes($"\uFEFF{Clean}"),
        Encoding.BigEndianUnicode.GetBytes($"\uFEFF{Clean}"),
    ];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Saved))]
    public void Case_line_ends_and_encoding_make_no_difference(byte[] file) =>
        Assert.True(Load(file) is { LogLevel: Akka.Event.LogLevel.DebugLevel, Admin: false });

    [Theory]
    [InlineData("meshnet.advertise = 192.168.205.010", "leading zeros")]
    [InlineData("meshnet.dns.upstreams = [\"1.1.1.010:53\"]", "leading zeros")]
    [InlineData("meshnet.management.host = 0x7f.0.0.1", "an IPv4 or IPv6 address")]
    [InlineData("meshnet.advertise = fd00::10", "in double quotes")]
    [InlineData("meshnet.listen-address = ::", "in double quotes")]
    [InlineData("meshnet.management.token = “0123456789abcdef”", "straight double quotes")]
    [InlineData("meshnet.management.token = '0123456789abcdef'", "straight double quotes")]
    [InlineData("MESHNET.LOG-LEVEL = debug", "did you mean meshnet.log-level?")]
    [InlineData("MESHNET_LOG_LEVEL = debug", "did you mean meshnet.log-level?")]
    [InlineData("Meshnet.colour = blue", "there is no setting")]
    [InlineData("underlay-mtu = 1400", "did you mean meshnet.driver.underlay-mtu?")]
    [InlineData("meshnet.underlay-mtu = 1400", "did you mean meshnet.driver.underlay-mtu?")]
    [InlineData("meshnet.membership.members-max = 10.000", "thousands separator")]
    [InlineData("meshnet.log-level\0 = debug", "save it as UTF-8")]
    public void What_could_be_misread_is_refused_with_the_cause(string text, string cause)
    {
        string message = Assert.ThrowsAny<HoconException>(() => Load(Encoding.UTF8.GetBytes(text))).Message;

        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("0123456789abcdef", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_key_is_not_repeated_for_every_value_below_it() => Assert.Contains(
        "the key is longer than 1024 characters",
        Assert.ThrowsAny<HoconException>(() => Load(Encoding.UTF8.GetBytes($"{new string('k', 500_000)} {{ a = 1 }}"))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_file_full_of_other_programs_settings_is_read() => Assert.Equal(
        1000, Load(Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 20_000).Select(i => $"other.setting-{i} = 1\n")) + "meshnet.gossip-port = 1000")).GossipPort);

    private MeshNetSettings Load(byte[] file)
    {
        string path = Path.Combine(_directory.Path, "meshnet.conf");
        File.WriteAllBytes(path, file);
        return SettingsLoader.Load(path);
    }
}
