using MeshNet.Actors.Dns;
using MeshNet.Dns;
using MeshNet.Node.Tests.Storage;
using MeshNet.Protocol.Containers;

namespace MeshNet.Node.Tests.Dns;

public sealed class SandboxFilesTests : IDisposable
{
    private static readonly EndpointSandbox Web = new(new(0xA1), new(0xB1), "/var/run/docker/netns/a1", EngineResolver: true);
    private static readonly EndpointSandbox Db = new(new(0xA2), new(0xB1), "/var/run/docker/netns/a2", EngineResolver: false, "/resolv.conf");

    private readonly TemporaryDirectory _run = new();

    private string Names => Path.Combine(_run.Path, "names");

    public void Dispose() => _run.Dispose();

    [Fact]
    public void Nothing_is_remembered_where_there_is_no_directory_yet()
    {
        RememberedSandboxes found = new SandboxFiles(Names).Read();

        Assert.Empty(found.Sandboxes);
        Assert.Empty(found.Damaged);
    }

    [Fact]
    public void The_chosen_servers_and_local_networks_are_remembered()
    {
        new SandboxFiles(Names).Remember(Web with { Servers = [IPAddress.Parse("192.0.2.53"), IPAddress.IPv6Loopback], HasLocalNetworks = true });

        EndpointSandbox read = Assert.Single(new SandboxFiles(Names).Read().Sandboxes);
        Assert.Equal(("192.0.2.53 ::1", true), (string.Join(' ', read.Servers), read.HasLocalNetworks));
    }

    [Fact]
    public void What_one_daemon_remembers_the_next_one_reads_word_for_word()
    {
        SandboxFiles files = new(Names);
        files.Remember(Db);
        files.Remember(Web);

        Assert.Equal<EndpointSandbox>([Web, Db], [.. new SandboxFiles(Names).Read().Sandboxes]);
        Assert.Equal(["000000000000000000000000000000a1.json", "000000000000000000000000000000a2.json"], Listing());
    }

    [Fact]
    public void A_later_request_for_an_endpoint_takes_the_place_of_the_earlier()
    {
        SandboxFiles files = new(Names);
        files.Remember(Web);
        files.Remember(Web with { SandboxPath = "/var/run/docker/netns/a3" });

        Assert.Equal("/var/run/docker/netns/a3", Assert.Single(files.Read().Sandboxes).SandboxPath);
    }

    [Fact]
    public void What_is_forgotten_is_gone_and_may_be_forgotten_again()
    {
        SandboxFiles files = new(Names);
        files.Forget(Web.Endpoint);
        files.Remember(Web);
        files.Forget(Web.Endpoint);
        files.Forget(Web.Endpoint);

        Assert.Empty(files.Read().Sandboxes);
        Assert.Empty(Listing());
    }

    [Fact]
    public void A_path_by_a_process_number_is_kept_for_this_life_and_not_for_the_next_and_takes_the_place_of_what_was()
    {
        EndpointSandbox labelled = Web with { SandboxPath = "/proc/7/ns/net" };
        SandboxFiles files = new(Names);
        files.Remember(Web);
        files.Remember(labelled);

        Assert.Equal(labelled, Assert.Single(files.Read().Sandboxes));
        Assert.Empty(new SandboxFiles(Names).Read().Sandboxes);
        files.Remember(Web);
        Assert.Equal(Web, Assert.Single(files.Read().Sandboxes));
        files.Remember(labelled);
        files.Forget(Web.Endpoint);
        Assert.Empty(files.Read().Sandboxes);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("""{ "Endpoint": "a1" }""")]
    [InlineData("""{ "Endpoint": "xyz", "Network": "b1", "Path": "/p", "EngineResolver": true, "ResolverFile": null }""")]
    [InlineData("""{ "Endpoint": "000000000000000000000000000000a1", "Network": "b1", "Path": null, "EngineResolver": true, "ResolverFile": null }""")]
    public void A_file_that_says_nothing_is_named_and_removed_and_the_others_are_read(string content)
    {
        SandboxFiles files = new(Names);
        files.Remember(Web);
        string damaged = Path.Combine(Names, "damaged.json");
        File.WriteAllText(damaged, content);

        RememberedSandboxes found = files.Read();

        Assert.Equal(Web, Assert.Single(found.Sandboxes));
        Assert.Contains(damaged, Assert.Single(found.Damaged), StringComparison.Ordinal);
        Assert.False(File.Exists(damaged));
    }

    [Fact]
    public void A_write_that_was_cut_short_leaves_the_former_content()
    {
        SandboxFiles files = new(Names);
        files.Remember(Web);
        File.WriteAllText(Path.Combine(Names, Web.Endpoint + ".json.new"), "{ \"Endp");

        Assert.Equal(Web, Assert.Single(files.Read().Sandboxes));
        Assert.Single(Listing());
    }

    private IEnumerable<string> Listing() => Directory.GetFiles(Names).Select(file => Path.GetFileName(file)!).Order(StringComparer.Ordinal);

    [Fact]
    public void A_resolver_file_that_an_earlier_version_has_noted_is_only_read()
    {
        Directory.CreateDirectory(Names);
        File.WriteAllText(
            Path.Combine(Names, $"{Db.Endpoint}.json"),
            $$"""{"Endpoint":"{{Db.Endpoint}}","Network":"{{Db.Network}}","Path":"/run/a2","EngineResolver":false,"ResolverFile":"/etc/resolv.conf"}""");

        Assert.True(Assert.Single(new SandboxFiles(Names).Read().Sandboxes).IsResolverFileForeign);
    }
}
