using MeshNet.Actors;
using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Paths;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Trace;
using MeshNet.Features;
using MeshNet.Features.Import;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol.Bootstrap;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Services;

namespace MeshNet.Node.Wiring;

/// <summary>
/// Every kind of problem, and which of them explain others. Those of a <see cref="Feature"/> are listed in its own
/// folder.
/// </summary>
public static class ProblemRegistry
{
    public static ImmutableArray<ProblemFeature> Features { get; } =
    [
        new("Host and mesh",
        [
            MeshProblems.NotInMesh, MeshProblems.Quarantined, MeshProblems.Removed, MeshProblems.StoreUnwritable, MeshProblems.RecordUnreadable, MeshProblems.RowDropped,
            MemberProblems.Unreachable, MemberProblems.PathBlocked, MemberProblems.Cloned,
            MemberProblems.PeerQuarantined, MemberProblems.MeshFull,
            EpochProblems.RemovalPending, EpochProblems.NoVoters, EpochProblems.HostRemoved,
            EpochProblems.AssertedOff, EpochProblems.RemovalUndecided, MeshProblems.LeaveUnfinished,
            MeshProblems.RejoinPending,
        ]),
        new("Bootstrap", [.. BootstrapProblems.Waiting, BootstrapProblems.NoSeedInMesh, BootstrapProblems.SecretExposed]),
        new("Underlay",
        [
            UnderlayProblems.AddressLost, UnderlayProblems.AdvertiseMissing,
            UnderlayProblems.SameHostName, UnderlayProblems.ExternalUnresolved,
        ]),
        new("Keys",
        [
            KeyProblems.LeftOut, KeyProblems.UnknownMaker, KeyProblems.Forged, KeyProblems.Stranger, KeyProblems.RotationStuck, KeyProblems.HostLockedOut,
            KeyProblems.HostsAway, KeyProblems.PublicKeyChanged, KeyProblems.PublicKeyInvalid, KeyProblems.RemovedHasKey, KeyProblems.RemovedHasSecret,
            KeyProblems.Unconfirmed, KeyProblems.RevokedTokenUsed,
        ]),
        new("Daemon",
        [
            DaemonFault.TaskFailed, DaemonProblems.ReloadFailed, DaemonProblems.RestartNeeded, DaemonProblems.ApiClosed,
            DaemonProblems.DockerApiClosed, DaemonProblems.FewDescriptors, DaemonProblems.InUserNamespace,
            DaemonProblems.KernelTooOld,
        ]),
        new("Conflicts", [ConflictProblems.NetworkName, ConflictProblems.ContainerName, ConflictProblems.Subnet, ConflictProblems.HostSubnet]),
        new("Encryption", [EncryptionProblems.NetworkUnencrypted, TunnelProblems.Unavailable]),
        new("Network options", [OptionProblems.Unchecked]),
        new("Kernel", [ReconcilerProblems.KernelError]),
        .. FeatureList.All.SelectMany(feature => feature.Problems),
        new("Doctor", DoctorProblems.All),
        new("Trace", TraceProblems.All),
    ];

    public static ImmutableArray<ProblemCause> Causes { get; } =
    [
        new(MemberProblems.ShutDown, [MemberProblems.Unreachable, PathProblems.NoPath]) { IsPerSubject = true },
        // Its advice is about firewalls and clear text, which is wrong for a host that is off.
        new(MemberProblems.Unreachable, [PathProblems.NoPath]) { IsPerSubject = true },
        new(EpochProblems.RemovalUndecided, [MemberProblems.Unreachable]) { IsPerSubject = true },
        new(EpochProblems.RemovalPending, [MemberProblems.Unreachable, EpochProblems.HostRemoved]) { IsPerSubject = true },
        new(MeshProblems.Quarantined, [.. RefusedByMesh, DriverProblems.EndpointWithheld, DriverProblems.OverlayPending, ContainerProblems.NotUpdated]),
        // Their remedy is to restart a container, which then gets no address and stays down.
        new(MeshProblems.Quarantined, [DockerProblems.CutOff, DriverProblems.UnknownLink, DriverProblems.InterfaceMissing, DnsProblems.Missing]),
        // The former id has the host's name.
        new(MeshProblems.RejoinPending, [MemberProblems.Unreachable]) { IsPerSubject = true },
        new(MeshProblems.PeerRejoinPending, [MemberProblems.Unreachable]) { IsPerSubject = true },
        // The link is that of a container which waits for the rejoin.
        new(MeshProblems.RejoinPending, [DriverProblems.UnknownLink]),
        new(MeshProblems.Removed, [DockerProblems.CutOff, DriverProblems.UnknownLink, DriverProblems.InterfaceMissing]),
        // The link is that of the container, which the cause names.
        new(DockerProblems.CutOff, [DriverProblems.UnknownLink]),
        new(DockerProblems.CutOff, [LabelProblems.IngressWithoutNetwork]) { IsPerSubject = true },
        new(MeshProblems.Removed, [ContainerProblems.NotUpdated, PathProblems.NoPath]),
        // A removed host no longer hears how these go on.
        new(MeshProblems.Removed, [EpochProblems.RemovalPending, KeyProblems.HostsAway]),
        new(MeshProblems.Removed, [.. RefusedByMesh, MemberProblems.Unreachable, MemberProblems.NoOpenHost, KeyProblems.LeftOut, KeyProblems.HostLockedOut]),
        new(MeshProblems.LeaveUnfinished, RefusedByMesh),
        new(MeshProblems.StoreUnwritable, RefusedByMesh),
        new(KeyProblems.LeftOut, [MemberProblems.Unreachable, MemberProblems.NoOpenHost, KeyProblems.HostLockedOut]),
        // Its remedy, init, would found the second mesh that the bootstrap waits to avoid.
        .. BootstrapProblems.Waiting.Select(reason => new ProblemCause(reason, [MeshProblems.NotInMesh])),
        // After a boot the containers are gone, which only Docker can confirm. Nor can a Docker that hangs create a network.
        new(DockerProblems.Unreachable, [DriverProblems.InterfaceMissing, DockerProblems.NetworkMissing]),
        new(ImportProblems.Unfinished, BesideBridge) { IsPerSubject = true },
        new(ImportProblems.Undone, BesideBridge) { IsPerSubject = true },
        new(DockerProblems.NetworkNameTaken, [ConflictProblems.HostSubnet]) { IsPerSubject = true },
        new(ServiceProblems.Crashing, [ServiceProblems.Failed]) { IsPerSubject = true },
        new(ServiceProblems.ChosenIsDown, [ServiceProblems.Failed]) { IsPerSubject = true },
        new(LabelProblems.AttachFailed, [DnsProblems.Missing]) { IsPerSubject = true },
        new(RuntimeProblems.Unsupported, [DnsProblems.Missing, DnsProblems.VirtualIpsFailed]) { IsPerSubject = true },
    ];

    public static IEnumerable<ProblemType> Types => Features.SelectMany(feature => feature.Types);

    /// <summary>What follows when a bridge has the name and the subnet of a mesh network.</summary>
    private static ImmutableArray<ProblemType> BesideBridge =>
        [DockerProblems.NetworkNameTaken, DockerProblems.NetworkMissing, ConflictProblems.HostSubnet];

    /// <summary>What follows when the replicated state refuses every request.</summary>
    private static ImmutableArray<ProblemType> RefusedByMesh =>
        [DockerProblems.NetworkMissing, DockerProblems.NetworkRefused, DockerProblems.NetworkStray, DockerProblems.CheckFailed, EpochProblems.NoVoters];
}
