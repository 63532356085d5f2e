namespace MeshNet.Lab.Tests.Comparison;

/// <summary>
/// A bridge or a mesh network with the servers that all cases share: <c>server</c> answers HTTP with "server" and is also called db, cache and shop; the DNS
/// servers <see cref="Office"/> and <see cref="Annex"/> each know one name, wiki.office.test and wiki.annex.test, and refuse all others.
/// </summary>
/// <param name="Prefix">The first three bytes of its /24.</param>
internal sealed record Network(string Name, string Prefix, bool IsMesh)
{
    /// <summary>The server reads a request here to its end, and answers "done" 75 s later.</summary>
    public const int SlowPort = 7000;

    public bool IsSingleInterface { get; init; }

    public bool HasTwoInterfaces => IsMesh && !IsSingleInterface;

    public string Office => $"{Prefix}.253";

    public string Annex => $"{Prefix}.254";

    /// <summary>The virtual IP of shop; on a bridge, the server's own address.</summary>
    public string Service => IsMesh ? $"{Prefix}.200" : Server;

    private string Server => $"{Prefix}.252";

    /// <summary>A command for <c>sh -c</c> that answers HTTP with the word.</summary>
    public static string Serve(string word) => $"echo {word} >/tmp/index.html; exec httpd -f -h /tmp";

    /// <param name="host">Runs the servers.</param>
    public async Task Create(LabHost host, params string[] options)
    {
        string[] addresses = ["--subnet", $"{Prefix}.0/24", .. options];
        addresses = IsSingleInterface ? [.. addresses, "-o", "single-interface=true"] : addresses;
        _ = (await (IsMesh ? host.CreateNetwork(Name, [.. addresses, "--aux-address", $"shop={Service}"]) : host.Docker(["network", "create", .. addresses, Name]))).Output;
        string slow = $"nc -ll -p {SlowPort} -e sh -c 'cat >/dev/null; sleep 75; echo done' &";
        await Task.WhenAll(
            Start(host, "server", Server, $"{slow} {Serve("server")}", "--network-alias", "db", "--network-alias", "cache", "--network-alias", "shop"),
            StartDns(host, "office", Office, "198.51.100.7"),
            StartDns(host, "annex", Annex, "198.51.100.8"));
    }

    private async Task Start(LabHost host, string name, string address, string command, params string[] options) =>
        _ = (await host.Docker(["run", "-d", "--name", $"{Name}-{name}", "--network", Name, "--ip", address, .. options, "lab", "sh", "-c", command])).Output;

    /// <summary>The image has no dnsmasq. The host's runs in the container's network and PID namespaces, so that it ends with the container.</summary>
    private async Task StartDns(LabHost host, string name, string address, string answer)
    {
        await Start(host, name, address, "exec sleep 100000");
        string process = (await host.Docker("inspect", "-f", "{{.State.Pid}}", $"{Name}-{name}")).Output;
        _ = (await host.Exec(
            "nsenter", "-t", process, "-n", "-p", "dnsmasq", "--conf-file=/dev/null", "--user=root", "--no-resolv", "--no-hosts", "--pid-file",
            $"--host-record=wiki.{name}.test,{answer}")).Output;
    }
}
