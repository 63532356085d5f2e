using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Hosting.Configuration;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>A feature's part of <c>meshnet doctor</c>. It gives null if the host does not use the feature.</summary>
public delegate Task<Diagnosis?> DoctorCheck(ExaminedHost host);

/// <summary>What the features bring to the doctor.</summary>
/// <param name="Problems">Every kind of problem, for its help text.</param>
public sealed record DoctorParts(
    ImmutableArray<DoctorCheck> Checks, ImmutableArray<ProblemType> Problems, ImmutableArray<KernelDeclaration> Kernel);

/// <summary>What the doctor has opened and found out before the features' checks run.</summary>
public sealed record ExaminedHost(
    MeshNetSettings Settings,
    DaemonClient Daemon,
    IEngine Engine,
    OverlayHost Overlays,
    GatewayHost Gateway,
    MeshFacts Mesh,
    ImmutableArray<PeerProbe> Paths)
{
    public Ports Ports => new(Settings.GossipPort, Settings.VxlanPort, Settings.Tunnel.Port);

    /// <summary>The filter for arriving packets. It counts as open until the firewall check has read it.</summary>
    public InputFilter Input { get; private set; } = InputFilter.Open;

    public InputFilter ReadInput() => Input = HostProbe.Input(Gateway, Paths.FirstOrDefault()?.Address.Address);
}
