using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>The commands that add and remove hosts.</summary>
internal static class HostCommands
{
    public static readonly OperatorCommand RemoveDead = new(
        "node rm --assert-off",
        mesh => mesh.Order(new RemoveNodes([mesh.Target.Name], AssertOff: true)),
        KeyCommands.RefusesToken)
    {
        Prepare = mesh => mesh.Lose(mesh.Target),
        Reports = (mesh, report, unaware) => KeyCommands.IsUnconfirmed(report, mesh.Target.Name, unaware),
        Check = KernelChecks.CheckLockedOut,
    };

    public static readonly OperatorCommand RemoveDeadWithSecret = RemoveDead with
    {
        Prepare = mesh =>
        {
            KeyCommands.ShareSecret(mesh);
            mesh.Lose(mesh.Target);
        },
    };

    /// <summary>The thief starts the daemon again when all other hosts come back.</summary>
    public static readonly OperatorCommand RemoveStolen = RemoveDead with
    {
        Name = "node rm --force",
        Prepare = mesh => mesh.Target.Crash(),
        Run = mesh => mesh.Order(new RemoveNodes([mesh.Target.Name], AssertOff: false, Force: true)),
    };

    public static readonly OperatorCommand RemoveDeparted = RemoveDead with
    {
        Name = "node rm after leave",
        Prepare = mesh => mesh.Stage.Workload.Leave(mesh.Target),
        Reports = KeyCommands.TokenRevoke.Reports,
    };

    public static readonly OperatorCommand ReplaceServer = RemoveDead with
    {
        Name = "the replacement of the server",
        Run = mesh =>
        {
            bool isLockedOut = RemoveStolen.Run(mesh);
            mesh.Stage.Pass(OperatedMesh.StepMilliseconds);
            mesh.AddServer();
            return isLockedOut;
        },
    };

    public static readonly OperatorCommand Leave = new(
        "leave",
        OperatedMesh.Always(mesh => mesh.Stage.Workload.Leave(mesh.Target)),
        (mesh, host) => !Stage.View(host).Nodes.ContainsKey(mesh.Target.Id))
    {
        Lifetime = Lifetime.Eventual,
        Check = KernelChecks.CheckForgotten,
        Finish = CheckErased,
    };

    public static readonly OperatorCommand Join = new(
        "join",
        OperatedMesh.Always(mesh => mesh.AddHost(waitsForAll: false)),
        (mesh, host) => mesh.Honest.All(member => Stage.View(host).Nodes.ContainsKey(member.Id)))
    {
        Lifetime = Lifetime.Eventual,
    };

    private static void CheckErased(OperatedMesh mesh)
    {
        Host target = mesh.Target;
        bool isReadable = target.ErasedKeys?.Keys.Any(key => target.Disk.Reveals(key.Secret.Bytes.ToArray())) == true;
        Stage.Require(!isReadable, "I13", $"{target.Name} has left, and its store's files still hold a key");
    }
}
