namespace MeshNet.Lab.Tests.Comparison;

/// <summary>One column of the comparison: a host, and a way to attach containers there. Its cases run one after the other and share their containers.</summary>
/// <param name="Name">Part of its containers' names.</param>
/// <param name="Internal">Like <paramref name="Network"/>, but created with <c>--internal</c>.</param>
internal sealed record Site(string Name, LabHost Host, Network Network, Network Internal, bool IsByLabel = false)
{
    private readonly HashSet<string> _started = [];

    /// <summary>The column's position. Sites share hosts, so it sets their ports apart.</summary>
    public int Number { get; init; }

    /// <summary>The host whose ingress ports the clients call; null if they call published ports.</summary>
    public LabHost? Ingress { get; init; }

    /// <summary>The host that the clients call.</summary>
    public LabHost Entry => Ingress ?? Host;

    /// <summary>The options of <c>docker run</c> that open ports, such as "53/udp", under their own numbers.</summary>
    public string[] Publishing(params string[] ports) => Ingress is null
        ? [.. ports.SelectMany(port => new[] { "-p", $"{port.Split('/')[0]}:{port}" })]
        : ["--label", $"meshnet.ingress={string.Join(',', ports)}"];

    /// <summary>The options of <c>docker run</c> that attach a container to the network and to no other.</summary>
    public string[] On(Network network) => IsByLabel ? ["--network", "none", "--label", $"meshnet.network={network.Name}"] : ["--network", network.Name];

    /// <summary>The container with this role, which the first case that asks for it starts.</summary>
    /// <param name="options">Further options of <c>docker run</c>.</param>
    public Task<Container> Container(string role, params string[] options) => Container(role, Network, "", options);

    /// <param name="first">A shell command that is its first instruction; <see cref="Comparison.Container.FirstOutput"/> has what it printed.</param>
    public async Task<Container> Container(string role, Network network, string first, params string[] options)
    {
        Container container = new(Host, $"{role}-{Name}");
        if (_started.Add(role))
        {
            _ = (await Host.Docker(["run", "-d", "--name", container.Name, .. On(network), .. options, .. Comparison.Container.Running(first)])).Output;
        }

        return container;
    }

    /// <summary>As <see cref="Container(string, Network, string, string[])"/>, for a container that is on these bridges of its host too.</summary>
    public async Task<Container> ContainerBeside(string role, string first, params string[] bridges)
    {
        Container container = new(Host, $"{role}-{Name}");
        if (_started.Add(role))
        {
            string[] label = IsByLabel ? ["--label", $"meshnet.network={Network.Name}"] : [];
            _ = (await Host.Docker(["create", "--name", container.Name, "--network", bridges[0], .. label, .. Comparison.Container.Running(first)])).Output;
            foreach (string network in bridges.Skip(1).Concat(IsByLabel ? [] : [Network.Name]))
            {
                _ = (await Host.Docker("network", "connect", network, container.Name)).Output;
            }

            _ = (await Host.Docker("start", container.Name)).Output;
        }

        return container;
    }
}
