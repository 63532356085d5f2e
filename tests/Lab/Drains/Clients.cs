namespace MeshNet.Lab.Tests;

/// <summary>A container that keeps asking the service <c>web</c> by every way, and notes each outcome.</summary>
internal sealed class Clients(LabHost host, params string[] further)
{
    private const string Loop = """
        for round in $(seq 3000); do
          [ ! -e /tmp/end ] || last=yes
          for server in "$@"; do curl -fsS --noproxy '*' -m 20 "http://$server/v" 2>&1; done
          [ -z "$last" ] || break
          sleep 0.1
        done >>/tmp/answers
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

    /// <summary>Starts the load, and waits until it has got each of these pages.</summary>
    public async Task Start(params string[] pages)
    {
        _ = (await host.In("client", "sh", "-c", "rm -f /tmp/end; : >/tmp/answers")).Output;
        _load = host.Docker(TimeSpan.FromMinutes(6), ["exec", "client", "sh", "-c", Loop, "load", .. Ways]);
        await Eventually.Becomes(
            $"the load gets {string.Join(" and ", pages)}",
            ReadAnswers,
            answers => answers.Ok && answers.Lines.ToHashSet().IsSupersetOf(pages),
            TimeSpan.FromSeconds(40));
    }

    /// <summary>Ends the load, after a whole round by every way that began later than this call.</summary>
    /// <returns>The different pages and errors, in the order of their first appearance.</returns>
    public async Task<string[]> Stop()
    {
        _ = (await host.In("client", "touch", "/tmp/end")).Output;
        _ = (await _load!).Output;
        return [.. (await ReadAnswers()).Lines.Distinct()];
    }

    private Task<CommandResult> ReadAnswers() => host.In("client", "cat", "/tmp/answers");
}
