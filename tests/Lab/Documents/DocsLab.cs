namespace MeshNet.Lab.Tests.Documents;

/// <summary>Three hosts for documents alone: some take hosts out of the mesh, or begin before there is one.</summary>
public sealed class DocsLab : IAsyncLifetime
{
    public DocsLab()
        : this(DockerLab.Another(hosts: 3))
    {
    }

    internal DocsLab(DockerLab lab) => Lab = lab;

    public DockerLab Lab { get; }

    public async Task InitializeAsync()
    {
        await Lab.InitializeAsync();
        await Task.WhenAll(Lab.Hosts.Select(MakeWebServer));
    }

    public Task DisposeAsync() => Lab.DisposeAsync();

    public static Task HasNoProblem(LabHost host) => Eventually.Becomes(
        $"{host.Name} has no problem",
        () => host.MeshNet("status", "--check"),
        status => status.Ok,
        TimeSpan.FromSeconds(30));

    /// <summary>Runs a test on a lab of its own.</summary>
    public static async Task On(DockerLab lab, Func<DocsLab, Task> test)
    {
        DocsLab docs = new(lab);
        try
        {
            await docs.InitializeAsync();
            await test(docs);
        }
        finally
        {
            await docs.DisposeAsync();
        }
    }

    /// <param name="document">Its path in the repository.</param>
    public static Block[] BlocksOf(string document) => [.. Block.Read(document, File.ReadAllLines(Path.Combine(DockerLab.RepositoryRoot(), document)))];

    /// <summary>Does what a document says, block by block.</summary>
    /// <param name="document">Its path in the repository.</param>
    /// <returns>What its commands have printed.</returns>
    public async Task<string> Follow(string document, params (string Shown, string Used)[] standIns)
    {
        Block[] blocks =
        [
            .. from block in BlocksOf(document)
               where block.Runs
               let text = standIns.Aggregate(block.Text, (known, one) => known.Replace(one.Shown, one.Used))
               select block with { Text = text },
        ];
        Assert.NotEmpty(blocks);
        if (!blocks.All(block => block.IsSyntaxCheck))
        {
            await Begin(inMesh: !blocks.Any(block => block.Text.Contains("meshnet init", StringComparison.Ordinal)));
        }

        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(Path.Combine(DockerLab.RepositoryRoot(), document))!, "*.yml"))
        {
            // The reader is in that directory.
            await Task.WhenAll(Lab.Hosts.Select(async host =>
                _ = (await host.Exec(Command.DefaultTimeout, ["sh", "-c", $"cat >/root/{Path.GetFileName(file)}"], await File.ReadAllTextAsync(file))).Output));
        }

        BlockRunner runner = new(Lab);
        foreach (Block block in blocks)
        {
            await runner.Run(block);
        }

        return runner.Printed;
    }

    /// <summary>Leaves nothing of the document before, and all hosts in one mesh, or in none. A healthy mesh is kept, because a reset is slow.</summary>
    private async Task Begin(bool inMesh)
    {
        if (inMesh && await IsMeshHealthy())
        {
            await Lab.Clear();
            await Task.WhenAll(Lab.Hosts.Select(RemoveOtherDriversNetworks));
            return;
        }
        await Task.WhenAll(Lab.Hosts.Select(Reset));
        if (inMesh)
        {
            _ = (await Lab.Hosts[0].MeshNet("init")).Output;
            await Lab.RenewToken(Lab.Hosts[0]);
            await Task.WhenAll(Lab.Hosts.Skip(1).Select(async host => _ = (await host.Join()).Output));
        }
    }

    private async Task<bool> IsMeshHealthy() =>
        await Lab.Hosts[0].MeshNet("status", "--all") is { Ok: true } status
        && Lab.Hosts.All(host => status.Stdout.Contains($"{host.Name}: ready", StringComparison.Ordinal));

    private static async Task RemoveOtherDriversNetworks(LabHost host) =>
        _ = (await host.Exec("sh", "-ec", "docker network ls -q --filter driver=macvlan | xargs -r docker network rm")).Output;

    /// <summary>The documents run an image that there is no registry for.</summary>
    private static async Task MakeWebServer(LabHost host) => _ = (await host.Exec("sh", "-ec", """
        docker run --name seed lab sh -c 'echo "Welcome to nginx!" >/var/www/index.html'
        docker commit --change 'CMD ["httpd", "-f", "-h", "/var/www"]' seed nginx
        docker rm seed
        docker image inspect redis >/dev/null 2>&1 || docker tag nginx redis
        """)).Output;

    private async Task Reset(LabHost host)
    {
        _ = (await host.Exec("sh", "-ec", "docker ps -aq | xargs -r docker rm -f")).Output;
        await RemoveOtherDriversNetworks(host);
        _ = (await host.MeshNet("reset", "--force")).Output;
        _ = (await Lab.Script("start", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
    }
}
