using MeshNet.Cli.Keys;
using MeshNet.Hocon;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Underlay;
using MeshNet.Linux.Host;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Bootstrap;

public sealed class BootstrapSettingsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Settings => Path.Combine(_directory.Path, "meshnet.conf");

    private string Secret => Path.Combine(_directory.Path, "secret");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("seeds = [a]", 1)]
    [InlineData("seeds = [a, b, a]", 2)]
    [InlineData("seeds = [a, b, c, d, e]", 3)]
    [InlineData("seed-command = list", 2)]
    [InlineData("seed-command = list, min-seeds = 1", 1)]
    public void Founding_needs_a_majority_of_the_list_and_two_hosts_of_a_command(string setting, int needed) =>
        Assert.Equal(needed, Load($"bootstrap {{ secret-file = /s, {setting} }}").Bootstrap!.Options.SeedsMin);

    [Theory]
    [InlineData("bootstrap.seeds = [a]", "seeds need meshnet.bootstrap.secret-file")]
    [InlineData("bootstrap.secret-file = /s", "together with seeds")]
    [InlineData("bootstrap { seeds = [a], secret-file = s }", "an absolute path")]
    [InlineData("bootstrap { seeds = [\"a, b\"], secret-file = /s }", "'a, b' is not")]
    [InlineData("bootstrap { seeds = a, secret-file = /s }", "list")]
    [InlineData("bootstrap.seed = [a]", "did you mean meshnet.bootstrap.seeds")]
    [InlineData("bootstrap.stable-margin = 5", "unit")]
    public void A_bad_setting_is_refused_with_file_and_line(string setting, string says)
    {
        string error = Assert.ThrowsAny<HoconException>(() => Load(setting)).Message;

        Assert.StartsWith($"{Settings}:2:", error, StringComparison.Ordinal);
        Assert.Contains(says, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "Could not find")]
    [InlineData("hunter2", "32 to 4096")]
    [InlineData("error: the secret manager has no such entry for this project", "one random word")]
    [InlineData("MNET1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA", "too short")]
    public async Task An_unusable_secret_file_is_reported_with_the_line_that_names_it(string? content, string says)
    {
        BootstrapSettings settings = Load($"bootstrap {{ seeds = [a], secret-file = \"{Secret}\" }}").Bootstrap!;
        if (content is not null)
        {
            await File.WriteAllTextAsync(Secret, content);
        }

        string error = (await Assert.ThrowsAsync<FormatException>(() => SecretFile.ReadAsync(settings, default))).Message;

        Assert.StartsWith($"{Settings}:2:", error, StringComparison.Ordinal);
        Assert.Contains(says, error, StringComparison.Ordinal);
        Assert.DoesNotContain(content ?? "\n", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_other_users_lose_their_access_to_the_secret_file()
    {
        const UnixFileMode Kept = UnixFileMode.UserRead | UnixFileMode.GroupRead;
        BootstrapSettings settings = Load($"bootstrap {{ seeds = [a], secret-file = \"{Secret}\" }}").Bootstrap!;
        Assert.False(SecretFile.TryProtect(Secret));
        await File.WriteAllTextAsync(Secret, SharedSecret.Generate());
        File.SetUnixFileMode(Secret, Kept | UnixFileMode.OtherRead);
        Assert.True((await SecretFile.ReadAsync(settings, default)).IsExposed);

        Assert.True(SecretFile.TryProtect(Secret));

        Assert.Equal(Kept, File.GetUnixFileMode(Secret));
        Assert.False((await SecretFile.ReadAsync(settings, default)).IsExposed);
    }

    [Fact]
    public void A_secret_gives_one_key_however_its_line_ends_and_a_token_gives_none_to_found_with()
    {
        string secret = SharedSecret.Generate();
        ClusterSecret key = SecretFile.Parse(secret, isExposed: false).Shared!;

        Assert.Equal(key, SecretFile.Parse($"{secret}\r\n", isExposed: false).Shared);
        Assert.NotEqual(key, SecretFile.Parse(SharedSecret.Generate(), isExposed: false).Shared);
        Assert.Null(SecretFile.Parse(new JoinToken(new(1), key).Print(), isExposed: false).Shared);
    }

    [Theory]
    [InlineData("\"WORD\"\n", true)]
    [InlineData("'WORD'", true)]
    [InlineData("MESHNET_SECRET=WORD", true)]
    [InlineData("“WORD”", false)]
    [InlineData("export MESHNET_SECRET=\"WORD\"", false)]
    [InlineData("# not MNET1-AAAA\r\n\r\n  WORD  # since May\r\n// end", false)]
    [InlineData("\u200BWORD\u00A0", false)]
    public void A_secret_gives_one_key_however_it_is_saved_and_remembers_the_key_of_its_whole_text(string form, bool wasAccepted)
    {
        string word = $"{SharedSecret.Generate()}#==";
        SecretFile bare = SecretFile.Parse(word, isExposed: false);
        SecretFile saved = SecretFile.Parse(form.Replace("WORD", word, StringComparison.Ordinal), isExposed: false);

        Assert.Equal((word, null), (bare.Text, bare.Verbatim));
        Assert.Equal(bare.Shared, saved.Shared);
        Assert.Equal(wasAccepted, saved.Verbatim is not null);
    }

    [Theory]
    [InlineData("eth1", "eth0=192.0.2.10 eth1=2001:db8::1 eth1=10.1.0.5", "10.1.0.5", false)]
    [InlineData("eth1", "eth0=192.0.2.10 eth1=2001:db8::1", "2001:db8::1", false)]
    [InlineData("10.1.0.0/16", "eth0=192.0.2.10 eth1=10.2.0.5 eth2=10.1.0.5", "10.1.0.5", false)]
    [InlineData("eth0", "eth0=192.0.2.9 eth0=192.0.2.10", "192.0.2.10", false)]
    [InlineData("192.0.2.0/24", "eth0=192.0.2.11 eth1=10.1.0.5", "192.0.2.11", false)]
    [InlineData("eth7", "eth0=192.0.2.10", "192.0.2.10", true)]
    public void Advertise_selects_by_interface_or_subnet_and_keeps_an_address_that_matches(string pattern, string has, string expected, bool isProblem)
    {
        HostAddress[] addresses = [.. has.Split(' ').Select(pair => pair.Split('=')).Select(pair => new HostAddress(IPAddress.Parse(pair[1]), 24, pair[0], 1500))];
        LastUnderlay last = new(IPAddress.Parse("192.0.2.10"), "eth0");

        UnderlayLink link = UnderlayLink.Resume("", last, Load($"advertise = \"{pattern}\""), new UnderlayChoice(addresses, () => null))!;

        Assert.Equal((expected, isProblem), (link.Own.ToString(), link.Problem is not null));
    }

    private MeshNetSettings Load(string setting)
    {
        File.WriteAllText(Settings, $"meshnet {{\n{setting}\n}}");
        return SettingsLoader.Load(Settings);
    }
}
