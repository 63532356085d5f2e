using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests.Edges;

/// <summary>Three hosts behind one NAT. Host 1 leaves their mesh, keeps its Docker, and becomes the edge.</summary>
public sealed class EdgeSites() : SharedNatLab(4, "--site", "home:symmetric=2,3,4");

/// <summary>The steps that the tests of edges share.</summary>
public abstract class EdgeTest(EdgeSites sites) : NatTest(sites), IClassFixture<EdgeSites>
{
    protected const string Up = "wg-quick up cloud >/tmp/up.log 2>&1 </dev/null || { cat /tmp/up.log >&2; false; }";

    protected static readonly int[] Home = [2, 3, 4];

    protected LabHost Server => Nat[1];

    protected static async Task<string> Shell(LabHost host, string script, string input = "") =>
        (await host.Exec(Command.DefaultTimeout, ["sh", "-ec", script], input)).Output;

    /// <param name="absent">A host whose daemon is stopped while the file is made.</param>
    protected async Task AddEdge(string? address = null, int? absent = null)
    {
        if (await Server.MeshNet("node", "ls") is { Ok: true })
        {
            await Shell(Server, "docker rm -f c1; meshnet leave; meshnet reset --force");
            await Task.WhenAll(Nat.Talk(2, 3), Nat.Talk(2, 4), Nat.Talk(3, 4));
        }

        Afterwards(() => Nat[2].MeshNet("edge", "rm", "cloud"));
        Afterwards(() => Server.Exec("wg-quick", "down", "cloud"));
        await RunOnAbsent("stop");
        await Install(await Nat[2].MeshNet("edge", "add", "cloud", address ?? Server.Address));
        await RunOnAbsent("start");
        await Task.WhenAll(Home.Where(host => host != absent).Select(Connects));

        Task RunOnAbsent(string script) =>
            absent is { } host ? Nat.Run(script, host, LabHost.MeshNetDaemon) : Task.CompletedTask;
    }

    protected Task Install(CommandResult printed) => Shell(
        Server,
        $"wg-quick down cloud || true; install -D -m 600 /dev/stdin /etc/wireguard/cloud.conf; {Up}",
        printed.Output);

    protected async Task StartDevice(string name, CommandResult printed)
    {
        Afterwards(() => Nat.Run("device", 1, name, "down"));
        _ = (await Nat.Lab.Script("device", ["1", name, "up", "/dev/stdin"], input: printed.Output)).Output;
    }

    /// <summary>A device on the first host's macvlan reaches that host only by way of the router.</summary>
    protected async Task StartPhone(CommandResult added)
    {
        await StartDevice("phone", added);
        string router = Nat.Lab.SwitchAddress(1);
        await Shell(Server, $"ip -n phone route add {Server.Address} via {router}");
        await Shell(Server, $"ip route replace {Nat.Lab.SwitchAddress(201)} via {router}");
    }

    protected Task Connects(int host) => Says(host, "edge ls", "  connected, ");

    protected Task Says(int host, string command, string text) => Eventually.Becomes(
        $"'{command}' on {Nat[host].Name} says '{text}'",
        () => Nat[host].MeshNet(command.Split(' ')),
        result => (result.Stdout + result.Stderr).Contains(text, StringComparison.Ordinal),
        NatLab.Timeout);

    protected async Task Serve(int host, string name, params string[] labels)
    {
        Afterwards(() => Nat[host].Docker("rm", "-f", name));
        await Nat.Serve(host, name, ["--network", NatLab.Network, .. labels.Select(one => $"--label=meshnet.{one}")]);
    }

    protected Task<CommandResult> Visit(int port, string? address = null) => Nat.Lab.Outside(
        "curl", "-sS", "--connect-timeout", "0.3", "-m", "3", $"http://{address ?? Server.Address}:{port}/");

    /// <returns>How long it took until a visitor got the page.</returns>
    protected async Task<TimeSpan> Serves(int port, string page, string? address = null) => (await Eventually.Becomes(
        $"port {port} serves {page}",
        () => Visit(port, address),
        result => result.Stdout.Trim() == page,
        NatLab.Timeout)).Took;

    /// <summary>Runs a script in the namespace of a host's only tunnel.</summary>
    protected Task<string> InTunnel(int host, string script) =>
        Shell(Nat[host], $"nsenter --net=$(echo /run/meshnet/netns/mnwge*) {script}");

    protected Task<string> TunnelAddressOf(int host) =>
        InTunnel(host, @"ip -4 -o address | grep -o '254\.0\.1\.[0-9]*'");

    /// <summary>The host to which the server sends its visitors.</summary>
    protected async Task<int> ActiveHost()
    {
        foreach (int host in Home.Where(Nat.Lab.IsOn))
        {
            string number = (await TunnelAddressOf(host)).Split('.')[^1];
            string set = await Shell(Server, $"nft list set ip meshnet_edge active{number}");
            if (set.Contains("elements", StringComparison.Ordinal))
            {
                return host;
            }
        }

        throw new InvalidOperationException("no host is active");
    }
}
