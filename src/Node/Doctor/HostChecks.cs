using MeshNet.Node.Contracts;
using MeshNet.Node.Firewall;
using MeshNet.Node.Health;
using MeshNet.Protocol.Networks;

namespace MeshNet.Node.Doctor;

/// <summary>Turns facts into findings. Pure, so that every check can be tested without breaking a machine.</summary>
public static class HostChecks
{
    public static Diagnosis Kernel(ImmutableArray<KernelFeature> features) => new(
        "kernel",
        string.Join(", ", features.GroupBy(feature => feature.Table is null ? feature.Name : null).Select(same => same.Key ?? $"{same.Count()} nftables tables")),
        [.. features.Where(feature => feature.Refusal is not null).Select(Refused)]);

    private static Finding Refused(KernelFeature feature) => feature.Table is { } table
        ? new(
            $"nftables refuses table {table.Name} ({feature.Refusal}), which is needed for {table.Purpose}",
            "install libnftables 0.9.8 or later, and all netfilter modules of the running kernel; after a kernel upgrade, reboot",
            IsHarmless: table.IsOptional)
        : Finding.Fix($"the kernel cannot create a {feature.Name} ({feature.Refusal}), and overlays need it", $"modprobe {feature.Module}");

    /// <param name="error">Why WireGuard is unavailable, with the remedy; null if it is available.</param>
    /// <param name="isNeeded">The mesh has an encrypted network or a tunnelled path.</param>
    public static Diagnosis Encryption(string? error, bool isNeeded) => error is null || isNeeded
        ? new("encryption", "WireGuard", error is null ? [] : [new("containers of this host cannot be in encrypted networks", error, IsHarmless: true)])
        : new("encryption", "not in use", []);

    public static Diagnosis Paths(ImmutableArray<PeerProbe> peers, Ports ports, InputFilter? input = null) => new(
        "paths",
        peers.IsEmpty ? "no other host is known" : string.Join(", ", peers.Select(Describe)),
        [.. peers.SelectMany(peer => PathCheck.Evaluate(peer, ports, input ?? InputFilter.Open))]);

    private static string Describe(PeerProbe peer) => peer.Indirect is { } path ? $"{peer.Name} ({path})" : $"{peer.Name} with packets up to {peer.PacketBytesMax} bytes";

    public static Diagnosis Subnets(SubnetFacts facts) => new(
        "subnets",
        $"networks: {facts.Overlays.DistinctBy(overlay => overlay.Name).Count()}, other uses of addresses: {facts.Others.Length}",
        [
            .. from overlay in facts.Overlays
               from other in facts.Others
               where overlay.Subnet.Overlaps(other.Subnet)
               select new Finding(
                   $"network {overlay.Name} ({overlay.Subnet}) overlaps {other.What} ({other.Subnet}), which its containers cannot reach",
                   ShellCommand.Of($"meshnet network rm {overlay.Name}, then create it with another --subnet"))
               {
                   Code = ConflictProblems.HostSubnet.Code,
               },
        ]);

    public static Diagnosis Stale(StaleFacts facts)
    {
        ImmutableArray<string> left =
        [
            .. facts.Namespaces.Except(facts.IsInMesh ? facts.UsedNetworks : []).Select(name => $"namespace {name}"),
            .. facts.Links.Except(facts.IsInMesh ? facts.UsedLinks : []).Select(name => $"link {name}"),
        ];
        return new(
            "left over",
            $"all in use (overlays: {facts.Namespaces.Length}, links: {facts.Links.Length})",
            left.IsEmpty
                ? []
                :
                [
                    new(
                        $"left over, not part of any mesh: {string.Join(", ", left)}",
                        facts.IsInMesh ? "wait 30 s for the daemon to remove them; if they stay, systemctl restart meshnet" : "meshnet reset")
                    {
                        Command = facts.IsInMesh ? "systemctl restart meshnet" : "meshnet reset",
                    },
                ]);
    }

    /// <param name="checks">The other checks' findings. They say more than the daemon's problem with the same code, which is left out.</param>
    public static Diagnosis Status(string state, ImmutableArray<ProblemDetail> problems, ImmutableArray<Finding> checks) => new(
        "daemon", state, [.. problems.Where(problem => problem.Code.Length == 0 || checks.All(finding => finding.Code != problem.Code)).Select(Of)]);

    /// <summary>The doctor does not prescribe itself.</summary>
    private static Finding Of(ProblemDetail problem) => problem.Remedy is not ("" or "meshnet doctor")
        ? Finding.Fix(problem.Message, problem.Remedy) with { Code = problem.Code }
        : new(problem.Remedy.Length > 0 ? problem.Message : problem.Text, Help(problem.Code)) { Code = problem.Code };

    private static string Help(string code) => ProblemRegistry.Types.FirstOrDefault(type => type.Code == code)?.Help
        ?? "see /usr/share/doc/meshnet/docs/reference/problems.md; 'meshnet status' shows whether it is still there";
}
