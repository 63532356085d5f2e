using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>The commands of <c>meshnet edge</c>, each with an edge of its own.</summary>
internal static class EdgeCommands
{
    public static readonly OperatorCommand Add = new(
        "edge add", mesh => mesh.Order(Named("new")), (_, host) => Stage.View(host).EdgeNamed("new") is not null)
    {
        Lifetime = Lifetime.Eventual,
    };

    public static readonly OperatorCommand Renew = new(
        "edge renew",
        mesh => mesh.Order(new RenewEdge("kept")),
        (_, host) => Stage.View(host).EdgeNamed("kept")?.Revision > 0)
    {
        Lifetime = Lifetime.Eventual,
        Prepare = mesh => Stage.Ask<EdgeRecord>(mesh.Bystander, Named("kept")),
    };

    public static readonly OperatorCommand Remove = new(
        "edge rm", mesh => mesh.Order(new RemoveEdge("old")), (_, host) => Stage.View(host).EdgeNamed("old") is null)
    {
        Prepare = mesh => Stage.Ask<EdgeRecord>(mesh.Bystander, Named("old")),
        Reports = (_, report, unaware) => report.Unconfirmed.Any(problem =>
            problem.Subject == "edge old" && problem.Message.Contains(unaware.Name, StringComparison.Ordinal)),
    };

    private static AddEdge Named(string name) => new(
        name, $"{name}.example", EdgeRecord.DefaultPort,
        new([.. Enumerable.Repeat((byte)name[0], WireGuardKey.Length)]));
}
