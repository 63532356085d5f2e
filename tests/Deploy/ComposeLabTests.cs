namespace MeshNet.Deploy.Tests;

/// <summary>Three hosts by docker-compose.lab.yml, used as its head says, and the packages of its Dockerfile.</summary>
[Collection(PackagesCollection.Name)]
public sealed class ComposeLabTests(ComposedHosts hosts) : IClassFixture<ComposedHosts>
{
    /// <summary>Everything that the engine keeps, but images and what it makes for itself.</summary>
    private const string Kept = "docker ps -aq; docker volume ls -q; docker network ls -q --filter type=custom";

    [LongTheory]
    [InlineData("20.10")]
    [InlineData("newest")]
    public async Task Three_hosts_find_each_other_outlive_their_containers_and_leave_nothing(string release)
    {
        string program = await ComposeOf(release);
        _ = (await hosts.Compose(program, "up", "-d", "--build")).Output;
        await AllAreHealthy();
        _ = (await On(program, 1, "docker", "network", "create", "-d", "meshnet", "--ipam-driver", "meshnet", "demo")).Output;
        _ = (await On(program, 1, "docker", "run", "-d", "--restart", "always", "--network", "demo", "--name", "test1", "busybox", "httpd", "-f")).Output;
        await Test1Answers(program, 2);
        await Test1Answers(program, 3);

        _ = (await On(program, 1, "pkill", "-9", "-x", "meshnet")).Output;
        await Test1Answers(program, 2);

        _ = (await hosts.Compose(program, "down")).Output;
        _ = (await hosts.Compose(program, "up", "-d")).Output;
        await AllAreHealthy();
        await Test1Answers(program, 3);

        _ = (await hosts.Compose(program, "down", "-v")).Output;
        Assert.Equal("", (await hosts.Machine.Shell(Kept)).Output);
    }

    [LongFact]
    public async Task Docker_alone_makes_the_packages_from_a_clone()
    {
        DirectoryInfo clone = Directory.CreateTempSubdirectory("meshnet clone ");
        try
        {
            await Shell(clone, """tar -C "$1" -c --exclude={.git,artifacts,bin,obj} . | tar -x""");

            _ = (await hosts.Package(clone.FullName)).Output;

            await Shell(clone, """
                cd artifacts
                sha256sum *.deb *.tar.gz *.rpm | diff - SHA256SUMS
                dpkg -x *.deb unpacked
                unpacked/usr/bin/meshnet --version
                """);
            Assert.Equal("", (await hosts.Machine.Shell($"{Kept}; docker images -q 'meshnet-packages-*'")).Output);
        }
        finally
        {
            clone.Delete(recursive: true);
        }
    }

    /// <summary>The script gets the repository's path as $1.</summary>
    private static async Task Shell(DirectoryInfo directory, string script) => _ = (await Command.Run(
        "bash", ["-eo", "pipefail", "-c", $"cd \"$0\"; {script}", directory.FullName, Repository.Root])).Output;

    private async Task Test1Answers(string program, int from) => await Eventually.Prints(
        $"test1 answers docker-node{from}",
        () => On(program, from, "docker", "run", "--rm", "--network", "demo", "busybox", "ping", "-c", "1", "-W", "1", "test1"),
        _ => true,
        TimeSpan.FromSeconds(30));

    private Task<CommandResult> On(string program, int host, params string[] command) =>
        hosts.Compose(program, ["exec", "-T", $"docker-node{host}", .. command]);

    private async Task AllAreHealthy() => await Eventually.Prints(
        "three healthy hosts",
        () => hosts.Machine.Shell("docker ps -q --filter health=healthy | wc -l"),
        count => count == "3",
        TimeSpan.FromMinutes(1));

    /// <summary>Debian's own docker-compose, or the one that comes with a later engine.</summary>
    private static async Task<string> ComposeOf(string release)
    {
        string programs = (await Command.Run(
            "bash", ["-c", """. "$0/lab/lib/common.sh"; use engine; ensure_engines "$1" >&2; engine_programs "$1" """, Repository.Root, release],
            TimeSpan.FromMinutes(5))).Output;
        return Path.Combine(programs.Length == 0 ? "/usr/bin" : programs, "docker-compose");
    }
}
