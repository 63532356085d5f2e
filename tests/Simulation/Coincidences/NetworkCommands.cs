using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>The commands, labels and settings for networks and for the ways into them.</summary>
internal static class NetworkCommands
{
    private const string Spare = "spare";
    private const string Client = "phone";
    private const string Bridge = "legacy";
    private const int Port = 443;

    public static readonly OperatorCommand NetworkCreate = new(
        "network create",
        mesh => mesh.Order(new CreateNetwork(Spare, "10.78.0.0/24", Internal: false, NoOptions, NoOptions)),
        (_, host) => host.Engine.Networks.Values.Any(network => network.Name == Spare))
    {
        Lifetime = Lifetime.Eventual,
    };

    public static readonly OperatorCommand NetworkRemove =
        Undo(NetworkCreate, "network rm", mesh => mesh.Order(new CloseNetwork(Spare))) with
        {
            Lifetime = Lifetime.Eventual,
        };

    public static readonly OperatorCommand ClientAdd =
        new("client add", mesh => mesh.Order(NewClient), (_, host) => Has(host, endpoint => endpoint.IsClient))
        {
            Lifetime = Lifetime.WithAuthor,
        };

    /// <summary>Only the client's host can end the client. Until it has, other hosts report the removal.</summary>
    public static readonly OperatorCommand ClientRemove = new(
        "client rm",
        mesh => mesh.Order(new RevokeClients([.. OperatedMesh.ClientsSeenBy(mesh.Author)])),
        (mesh, host) => !ClientAdd.IsInForce(mesh, host) || AwaitsClient(host))
    {
        Prepare = mesh => Stage.Ask<Acknowledged>(mesh.Bystander, NewClient),
        Finish = mesh => Stage.Require(!mesh.Honest.Any(AwaitsClient), "I15", "a removed client keeps its access"),
    };

    public static readonly OperatorCommand Expose = new(
        "network expose",
        mesh => mesh.Order(new ExposeNetwork(OperatedMesh.Network)),
        (_, host) => Has(host, endpoint => endpoint.IsHost))
    {
        Lifetime = Lifetime.WithAuthor,
    };

    public static readonly OperatorCommand Unexpose =
        Undo(Expose, "network unexpose", mesh => mesh.Order(new UnexposeNetwork(OperatedMesh.Network)));

    public static readonly OperatorCommand BridgeExport = new(
        "bridge export",
        mesh => mesh.Order(new ExportBridge(Bridge, new(Ipv4.ToUnit(IPAddress.Parse("172.29.0.0")), 24))),
        (_, host) => !host.Routing.Bridges.IsEmpty)
    {
        Lifetime = Lifetime.WithAuthor,
    };

    public static readonly OperatorCommand BridgeWithdraw =
        Undo(BridgeExport, "bridge withdraw", mesh => mesh.Order(new WithdrawBridge(Bridge)));

    public static readonly OperatorCommand IngressRun = new(
        "docker run --label meshnet.ingress",
        OperatedMesh.Always(mesh => mesh.Serve(mesh.Author, Port)),
        (mesh, host) => KernelChecks.KeepsPortsClosed(host, mesh.Author)
            ? host.Ingress.Routes.Any(route => route is { Port: Port, Exclusion: not null })
            : KernelChecks.TargetsOf(host, Port).Any())
    {
        Lifetime = Lifetime.WithAuthor,
    };

    public static readonly OperatorCommand IngressStop = Undo(
        IngressRun,
        "docker rm of an ingress container",
        OperatedMesh.Always(mesh => mesh.Stage.Remove(mesh.Author, OperatedMesh.Serving(mesh.Author, Port)!)));

    public static readonly OperatorCommand IngressOff = new(
        "ingress.enabled = off",
        OperatedMesh.Always(mesh =>
        {
            mesh.Author.IngressLimits = mesh.Author.IngressLimits with { IsEnabled = false };
            OperatedMesh.Restart(mesh.Author);
            mesh.Stage.Pass(1000);
        }),
        (mesh, host) => host != mesh.Author || host.Ingress.Routes.All(route => route.Exclusion is not null))
    {
        Lifetime = Lifetime.Setting,
    };

    private static ImmutableSortedDictionary<string, string> NoOptions =>
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private static AddClient NewClient =>
        new(Client, [OperatedMesh.Network], new([.. Enumerable.Repeat((byte)9, WireGuardKey.Length)]), Expires: null);

    private static OperatorCommand Undo(OperatorCommand done, string name, Func<OperatedMesh, bool> run) =>
        new(name, run, (mesh, host) => !done.IsInForce(mesh, host))
        {
            Prepare = mesh => Stage.Require(done.Run(mesh), "service", $"{done.Name} is refused in a healthy mesh"),
        };

    private static bool Has(Host host, Func<EndpointView, bool> matches) =>
        Stage.View(host).Networks.Values.Any(network => network.Endpoints.Values.Any(matches));

    private static bool AwaitsClient(Host host) =>
        KeyCommands.ReportOf(host).Unconfirmed.Any(problem => problem.Subject == Client);
}
