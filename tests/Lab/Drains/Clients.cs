namespace MeshNet.Lab.Tests;

/// <summary>A container that keeps asking the service <c>web</c> by every way, and notes each outcome.</summary>
internal sealed class Clients(LabHost host, params string[] further)
{
    private const string Loop = """
        rm -f /tmp/end
        for round in $(seq 3000); do
          [ ! -e /tmp/end ] || break
          for server in "$@"; do curl -fsS --noproxy '*' -m 20 "http://$server/v" 2>&1; done
          sleep 0.1
        done
        """;

    private Task<CommandResult>? _load;

    /// <summary>By the containers' addresses, by the virtual IP, and by ingress.</summary>
    private string[] Ways => ["tasks.web", "web", $"{host.Address}:8100", .. further];

    /// <summary>Waits until each way leads to exactly these pages.</summary>
    public async Task Get(params string[] pages)
    {
        const string Ask = "for n in $(seq 16); do curl -fsS --noproxy '*' -m 2 \"http://$0/v\" 2>&1; done";
        foreach (string way in Ways)
        {
            await Eventually.Becomes(
                $"{way} leads to {string.Join(" and ", pages)}",
                () => host.In("client", "sh", "-c", Ask, way),
                answers => answers.Ok && answers.Lines.ToHashSet().SetEquals(pages),
                TimeSpan.FromSeconds(40));
        }
    }

    public void Start() =>
        _load = host.Docker(TimeSpan.FromMinutes(6), ["exec", "client", "sh", "-c", Loop, "load", .. Ways]);

    /// <returns>The different pages and errors, in the order of their first appearance.</returns>
    public async Task<string[]> Stop()
    {
        _ = (await host.In("client", "touch", "/tmp/end")).Output;
        return [.. (await _load!).Lines.Distinct()];
    }
}
