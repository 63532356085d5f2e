namespace MeshNet.Lab.Tests.Comparison;

/// <summary>Real servers behind a site's ports. The cases of one site run in this order.</summary>
/// <param name="far">A host that no site uses, for the programs' peers.</param>
internal sealed class ProgramCases(DockerLab lab, LabHost far)
{
    private const string Outside = "203.0.113.10";
    private const string Silent = "silent";

    private static readonly TimeSpan s_start = TimeSpan.FromSeconds(60);

    public Case[] All =>
    [
        Row("dnsmasq answers over UDP and TCP", "192.0.2.1 192.0.2.1", async (site, ports) =>
            $"{await Answer(Dig(site, ports.Dns))} {await Try($"{Dig(site, ports.Dns)} +tcp")}"),
        Row("nginx proxies to a neighbour, and sees the client", $"server {Outside}", (site, ports) =>
            Answer($"{Get(site, ports.Proxy)} -w '%header{{client}}'")),
        Row("nginx admits its host and a container as private, and no other", "200 200 403", AskPrivately),
        Row("vsftpd announces an address of its own, and sends a file", "own file", Download),
        Row("coturn relays the first packet of a call", "True", async (site, ports) =>
        {
            await Answer($"timeout 2 turnutils_stunclient -p {ports.Turn} {site.Entry.Address}");
            return $"{await TurnCall.Run(lab.OutsideNamespace, new(IPAddress.Parse(site.Entry.Address), ports.Turn))}";
        }),
        Row("OpenVPN carries large pings", "answered", Dial),
        Row("Docker-in-Docker answers outside and local clients", "inner inner inner", AskNested),
        Row("A server that listens at its hostname answers at its port", "named", (site, ports) =>
            Try(Get(site, ports.AtHostname)), Silent),
        Row("A server that listens on eth0 answers at its port", "192.0.2.1", (site, ports) =>
            Try(Dig(site, ports.DnsOnEth0)), Silent),
        Row("A VPN server that masquerades on eth0 leads outside", "outside", (site, _) =>
            VpnClient(site).Run($"curl -s -m 4 -o /dev/null {Outside} && echo outside || echo {Silent}"), Silent),
        Row("Alertmanager advertises an address that its peers reach", "reached", JoinAlertmanagers, Silent),
    ];

    private static Case Row(string name, string onBridge, Func<Site, Programs, Task<string>> run, string? onTwo = null)
    {
        return new(name, onBridge, Run) { OnTwoInterfaces = onTwo };

        async Task<string> Run(Site site)
        {
            Programs programs = new(site);
            await programs.Servers();
            return await run(site, programs);
        }
    }

    private static string Dig(Site site, int port) =>
        $"dig +short +tries=1 +time=3 -p {port} @{site.Entry.Address} shop.test";

    private static string Get(Site site, int port, string path = "") => $"curl -sf -m 4 {site.Entry.Address}:{port}/{path}";

    /// <summary>From the entry host's loopback, from a container on its docker0, and from outside.</summary>
    private async Task<string> FromEverywhere(Site site, string command)
    {
        string local = command.Replace(site.Entry.Address, "127.0.0.1", StringComparison.Ordinal);
        CommandResult[] answers = await Task.WhenAll(
            site.Entry.Exec("sh", "-c", local),
            site.Entry.Docker("run", "--rm", "lab", "sh", "-c", command),
            lab.Outside("sh", "-c", command));
        return string.Join(' ', answers.Select(answer => answer.Stdout.Trim()));
    }

    /// <summary>Repeats the command outside until the server has started.</summary>
    private async Task<string> Answer(string command) =>
        (await Eventually.Prints(command, () => lab.Outside("sh", "-c", command), _ => true, s_start)).Replace('\n', ' ');

    private async Task<string> Try(string command) =>
        await lab.Outside("sh", "-c", command) is { Ok: true } answer ? answer.Output : Silent;

    private Task<string> AskPrivately(Site site, Programs ports) =>
        FromEverywhere(site, $"{Get(site, ports.Proxy, "private")} -o /dev/null -w '%{{http_code}}'");

    private async Task<string> Download(Site site, Programs programs)
    {
        string fetch = $"curl -s -m 5 --disable-epsv ftp://{site.Entry.Address}:{programs.Ftp}/file";
        string file = await Answer(fetch);
        string announced = await Try($"{fetch} -v 2>&1 | grep '< 227' | cut -d'(' -f2 | cut -d, -f1-4 | tr , .");
        Container servers = await programs.Servers();
        return $"{await servers.Run($"ip -o address | grep -qF ' {announced}/' && echo own || echo {announced}")} {file}";
    }

    private Container VpnClient(Site site) => new(far, $"laptop-{site.Name}");

    private async Task<string> Dial(Site site, Programs programs)
    {
        await programs.VpnServer();
        Container client = VpnClient(site);
        string script = Programs.OpenVpn(
            $"--remote {site.Entry.Address} {programs.Vpn} --nobind --ifconfig 10.8.0.2 10.8.0.1 --route {Outside}");
        string[] run = ["run", "-d", "--name", client.Name, .. Programs.VpnOptions, .. Container.Running(script)];
        _ = (await far.Docker(run)).Output;
        return await client.RunUntilOutput("ping -c 1 -W 1 -s 3000 10.8.0.1 >/dev/null && echo answered");
    }

    private async Task<string> AskNested(Site site, Programs programs)
    {
        Container outer = await programs.DockerInDocker();
        await Eventually.Prints("the inner engine", () => site.Host.In(outer.Name, "docker", "ps"), _ => true, s_start);
        _ = (await site.Host.In(outer.Name, "sh", "-ec", $"""
            echo inner >/index.html
            tar -c -C / bin index.html | docker import - inner
            docker run -d -p {programs.Nested}:80 inner httpd -f
            """)).Output;
        await Answer(Get(site, programs.Nested));
        string answers = await FromEverywhere(site, Get(site, programs.Nested));
        _ = (await site.Host.Docker("rm", "-f", outer.Name)).Output;
        return answers;
    }

    /// <summary>The second joins by name. From then on, it uses the address that the first has advertised.</summary>
    private async Task<string> JoinAlertmanagers(Site site, Programs programs)
    {
        const string Status = "curl -s 127.0.0.1:9093/api/v2/status | jq -r";
        Container first = await programs.Servers();
        string name = await first.RunUntilOutput($"{Status} .cluster.name");
        Container second = new(site.Network.IsMesh ? far : site.Host, $"alerts-{site.Name}");
        string[] command = Container.Running(Programs.Alertmanager($"--cluster.peer={first.Name}:9094 --cluster.listen-address=:9095"));
        _ = (await second.Host.Docker(["run", "-d", "--name", second.Name, .. site.On(site.Network), .. Programs.Mounts, .. command])).Output;
        string address = await second.RunUntilOutput($"{Status} '.cluster.peers[] | select(.name == \"{name}\").address'");
        return await second.Run($"busybox nc -w 3 {address.Replace(':', ' ')} -e true && echo reached || echo {Silent}");
    }
}
