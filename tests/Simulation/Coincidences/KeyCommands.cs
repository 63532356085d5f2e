using MeshNet.Actors.Paths;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>The commands and settings for tokens, keys and tunnels.</summary>
internal static class KeyCommands
{
    public static readonly OperatorCommand PrintToken = new(
        "token",
        mesh => mesh.Order(new GetOwnToken()),
        (mesh, host) => ReportOf(host).Admission!.Tokens.Any(token => token.Key.Id != mesh.TargetToken))
    {
        Lifetime = Lifetime.Eventual,
    };

    public static readonly OperatorCommand TokenRevoke =
        new("token revoke", mesh => mesh.Order(new RevokeToken(mesh.TargetToken)), RefusesToken)
        {
            Reports = (mesh, report, unaware) => IsUnconfirmed(report, mesh.TargetToken, unaware),
        };

    public static readonly OperatorCommand ReplaceSecret = new(
        "token replace-secret",
        mesh => mesh.Order(SecretFile(2)),
        (_, host) => !ReportOf(host).Admission!.IsValid(SecretFile(1).Token.Id))
    {
        Prepare = mesh => Stage.Ask<Acknowledged>(mesh.Server, SecretFile(1)),
        Reports = (_, report, unaware) => IsUnconfirmed(report, SecretFile(1).Token.Id, unaware),
    };

    /// <summary>It follows the target's removal, and has no effect while that is undecided.</summary>
    public static readonly OperatorCommand AcceptSecret = new(
        "token accept-secret",
        mesh => mesh.Order(new AcceptSecretFile()) && HasAcceptedSecret(mesh, mesh.Author),
        HasAcceptedSecret)
    {
        Lifetime = Lifetime.Eventual,
    };

    public static readonly OperatorCommand TokenUpgrade = new(
        "token upgrade", mesh => mesh.Order(new UpgradeTokens()), (_, host) => ReportOf(host).Admission is not null);

    public static readonly OperatorCommand Rotate = new(
        "key rotate", mesh => mesh.Order(RotateKey.Instance), (_, host) => ReportOf(host).Key.Generation > 0)
    {
        Reports = (_, report, unaware) =>
            report.Hosts.Any(row => row.Node == unaware.Id && row.Progress != KeyProgress.Switched),
        Check = (mesh, host) =>
            Stage.Require(!host.IsUp || RefusesToken(mesh, host), "I15", $"{host.Name} accepts an ended token"),
    };

    public static readonly OperatorCommand RotateTunnel = new(
        "key rotate --tunnel",
        mesh => mesh.Author.Ask<object>(mesh.Author.Parts!.Of<PathsActor>(), new RotateTunnelKey()) is not Refused,
        (mesh, host) => Equals(
            Stage.View(host).Tunnels.GetValueOrDefault(mesh.Author.Id)?.Key, mesh.Author.Network.Tunnel.Key))
    {
        Lifetime = Lifetime.Eventual,
    };

    public static readonly OperatorCommand EncryptAllPaths = new(
        "encrypt-all-paths = on",
        OperatedMesh.Always(mesh => mesh.Reload(mesh.Author, settings => settings.EncryptsAll = true)),
        (mesh, host) => host != mesh.Author || !KernelChecks.ClearPeers(host).Any())
    {
        Lifetime = Lifetime.Setting,
    };

    public static readonly OperatorCommand RelayOff = new(
        "nat.relay = off",
        OperatedMesh.Always(mesh => mesh.Reload(mesh.Server, settings => settings.Relays = false)),
        (mesh, host) => host != mesh.Server || !host.Network.Tunnel.Relays)
    {
        Lifetime = Lifetime.Setting,
        Finish = mesh => mesh.Reload(mesh.Server, settings => settings.Relays = true),
    };

    public static KeyReport ReportOf(Host host) => Stage.Ask<KeyReport>(host, GetKeyReport.Instance);

    public static bool RefusesToken(OperatedMesh mesh, Host host) =>
        ReportOf(host).Admission?.IsValid(mesh.TargetToken) == false;

    public static bool IsUnconfirmed(KeyReport report, string subject, Host unaware) => report.Unconfirmed
        .Any(problem => problem.Subject == subject && problem.Message.Contains(unaware.Name, StringComparison.Ordinal));

    public static void ShareSecret(OperatedMesh mesh)
    {
        Stage.Ask<Acknowledged>(mesh.Server, SecretFile(1));
        Stage.Ask<Acknowledged>(mesh.Target, SecretFile(1));
        mesh.Stage.Pass(2000);
    }

    private static bool HasAcceptedSecret(OperatedMesh mesh, Host host) =>
        RefusesToken(mesh, host) && ReportOf(host).Exposures.All(problem => problem.Subject != SecretFile(1).Token.Id);

    private static UseSecretFile SecretFile(byte number)
    {
        ClusterSecret secret = new([.. Enumerable.Repeat(number, ClusterSecret.Length)]);
        return new(AdmissionToken.OfShared(secret), IsShared: true, Replaces: true);
    }
}
