using static MeshNet.Simulation.Coincidences.HostCommands;
using static MeshNet.Simulation.Coincidences.KeyCommands;
using static MeshNet.Simulation.Coincidences.NetworkCommands;

namespace MeshNet.Simulation.Coincidences;

/// <summary>Every command that is enumerated. A new one joins a procedure that it does not interfere with.</summary>
internal static class Procedures
{
    public static readonly Procedure[] All =
    [
        new("rm-dead", RemoveDeadWithSecret, AcceptSecret) { EndsTarget = true },
        new("rm-stolen", RemoveStolen) { EndsTarget = true },
        new("rm-departed", RemoveDeparted) { EndsTarget = true },
        new("replace-server", ReplaceServer) { EndsTarget = true, LosesServer = true, NeedsNat = true },
        new("leave", Leave) { EndsTarget = true },
        new("join", JoinCommands.Invite, Join),
        new("key-rotate", Rotate, JoinCommands.AfterRotation),
        new("open", PrintToken, NetworkCreate, ClientAdd, Expose, BridgeExport, IngressRun, EdgeCommands.Add),
        new(
            "close",
            [
                TokenRevoke, ReplaceSecret, NetworkRemove, ClientRemove, Unexpose, BridgeWithdraw, IngressStop,
                EdgeCommands.Renew, EdgeCommands.Remove, JoinCommands.AfterRevocation,
            ]),
        new("egress", EgressCommands.ExitOn, EgressCommands.EgressNetwork, EgressCommands.EgressRun),
        new("egress-off", EgressCommands.ExitOff),
        new("upgrade", TokenUpgrade) { IsLegacyMesh = true },
        new("settings", IngressOff, RelayOff, EncryptAllPaths, RotateTunnel) { ChangesPaths = true },
    ];
}
