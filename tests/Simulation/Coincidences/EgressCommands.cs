using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>The option, the label and the setting of egress lists.</summary>
internal static class EgressCommands
{
    private const string Network = "confined";
    private const string Client = "mailer";

    public static readonly OperatorCommand ExitOn = new(
        "egress.exit-for = [internet]",
        OperatedMesh.Always(mesh => Serve(mesh, mesh.Author, EgressRule.Internet)),
        (mesh, host) => host == mesh.Bystander ? UsesExit(host) : Offers(mesh.Author, host))
    {
        Lifetime = Lifetime.WithAuthor,
        Prepare = mesh => Run(mesh, mesh.Bystander, exit: mesh.Author),
        Check = (_, host) => CheckClosed(host),
    };

    public static readonly OperatorCommand ExitOff = new(
        "egress.exit-for = []",
        OperatedMesh.Always(mesh => Serve(mesh, mesh.Author, "none")),
        (mesh, host) => !UsesExit(host) && !Offers(mesh.Author, host) && host.Egress.Served.Rules.IsEmpty)
    {
        Lifetime = Lifetime.Eventual,
        Prepare = mesh =>
        {
            Serve(mesh, mesh.Author, EgressRule.Internet);
            Run(mesh, mesh.Bystander, exit: mesh.Author);
        },
        Check = (_, host) => CheckClosed(host),
    };

    public static readonly OperatorCommand EgressRun = new(
        "docker run --label meshnet.egress",
        OperatedMesh.Always(mesh => Run(mesh, mesh.Author, exit: mesh.Bystander)),
        (_, host) => ClientOf(host) is not { } client || host.Egress.RulesOf(client) is not null)
    {
        Lifetime = Lifetime.Setting,
        Check = (_, host) => CheckClosed(host),
    };

    public static readonly OperatorCommand EgressNetwork = new(
        "network create -o egress",
        mesh => mesh.Order(
            new CreateNetwork(Network, "10.79.0.0/24", Internal: false, Options: Closed, Labels: Closed.Clear())),
        (_, host) => Stage.View(host).Networks.Values.Any(one => NetworkPolicy.EgressListOf(one.Record) is not null))
    {
        Lifetime = Lifetime.Eventual,
    };

    private static ImmutableSortedDictionary<string, string> Closed =>
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal).Add("egress", "none");

    private static void Serve(OperatedMesh mesh, Host host, string destinations)
    {
        host.ExitFor = EgressList.ParseOffer(destinations);
        OperatedMesh.Restart(host);
        mesh.Stage.Pass(1000);
    }

    private static void Run(OperatedMesh mesh, Host host, Host exit)
    {
        Dictionary<string, string> labels = new() { [EgressList.Label] = $"internet@{exit.Name}" };
        string name = $"{Client}{host.Index}";
        mesh.Stage.Await(host.Engine.RunAsync(name, OperatedMesh.Network, address: null, restartsAlways: true, labels));
        CheckClosed(host);
        mesh.Stage.Pass(100);
    }

    private static Container? ClientOf(Host host) =>
        host.Engine.Containers.Values.FirstOrDefault(one => one.IsRunning && one.Name == $"{Client}{host.Index}");

    private static bool Offers(Host exit, Host observer) =>
        Stage.View(observer).AttributeOf(exit.Id, ExitHosts.Offer).Length > 0;

    private static bool UsesExit(Host host) =>
        ClientOf(host) is { } client && host.Egress.RulesOf(client)?.Routes is [{ Exit: not null }, ..];

    private static void CheckClosed(Host host)
    {
        if (ClientOf(host) is { } client)
        {
            bool isClosed = host.Egress.RulesOf(client) is { } rules
                ? (rules.Routes ?? []).All(route => route.IsRefused || route.Exit is not null)
                : host.Egress.HoldsNewLinks;
            Stage.Require(isClosed, "egress", $"traffic for an exit host can leave from {host.Name}");
        }
    }
}
