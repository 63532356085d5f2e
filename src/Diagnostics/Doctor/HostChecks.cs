using MeshNet.Contracts;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Turns facts into findings. Pure, so that every check can be tested without breaking a machine.</summary>
public static class HostChecks
{
    /// <param name="cause">Explains why tables are refused, and is shown instead of them.</param>
    public static Diagnosis Kernel(ImmutableArray<KernelFeature> features, Problem? cause = null) => Diagnosis.Of(
        "kernel",
        $"the kernel supports {string.Join(", ", features.Where(feature => feature.Table is null).Select(feature => feature.Name))} "
            + $"and MeshNet's {features.Count(feature => feature.Table is not null)} nftables tables",
        features.Where(feature => feature.Refusal is not null && (cause is null || feature.Table is null))
            .Select(Refused).Append(cause).OfType<Problem>());

    private static Problem Refused(KernelFeature feature)
    {
        if (feature.Table is not { } table)
        {
            return DoctorProblems.KernelFeature.Raise(feature.Name, (feature: feature.Name, error: feature.Refusal!, module: feature.Module));
        }

        Problem refused = DoctorProblems.TableRefused.Raise(table.Name, (table: table.Name, error: feature.Refusal!, purpose: table.Purpose));
        return table.IsOptional ? refused.AsNotice() : refused;
    }

    /// <param name="error">Why WireGuard is unavailable, with the remedy; null if it is available.</param>
    /// <param name="isNeeded">The mesh has an encrypted network or a tunnelled path.</param>
    /// <param name="nodes">The hosts, with this host's paths to them.</param>
    /// <param name="networks">The names of the encrypted networks.</param>
    public static Diagnosis Encryption(string? error, bool isNeeded, IReadOnlyCollection<NodeRow> nodes, IEnumerable<string> networks)
    {
        string[] parts =
        [
            .. from node in nodes
               where node.IsMember() && node.Encryption.Length > 0
               group node.Name by node.Encryption into same
               orderby same.Key == PathSummary.Clear
               let protection = same.Key == PathSummary.Clear ? "unencrypted" : "inside WireGuard"
               select $"traffic to {Printable.List([.. same])} is {protection}",
            .. nodes.Where(node => node.IsMember() && node.Path == PathSummary.None).Select(node => node.Name).ToArray() is [_, ..] cut
                ? [$"nothing is sent to {Printable.List([.. cut])}, because there is no path"] : Array.Empty<string>(),
            .. networks.ToArray() is [_, ..] names ? [$"these networks are encrypted on every path: {Printable.List([.. names])}"] : Array.Empty<string>(),
        ];
        return Diagnosis.Of(
            "encryption",
            parts.Length == 0 ? "no path or network needs WireGuard" : string.Join("; ", parts),
            error is null || !isNeeded ? [] : [DoctorProblems.NoWireGuard.Raise("", error)]);
    }

    /// <param name="shutDown">The hosts that were not probed, because they have announced their shutdown.</param>
    public static Diagnosis Paths(
        ImmutableArray<PeerProbe> peers, Ports ports, InputFilter? input = null, params ImmutableArray<string> shutDown)
    {
        string reached = $"this host reaches {string.Join(", ", peers.Select(Describe))}";
        string skipped = $"not tested while shut down: {Printable.List(shutDown)}";
        string seen = (peers.IsEmpty, shutDown.IsEmpty) switch
        {
            (true, true) => "no other host is known",
            (true, false) => skipped,
            (false, true) => reached,
            (false, false) => $"{reached}; {skipped}",
        };
        return Diagnosis.Of(
            "paths", seen, peers.SelectMany(peer => PathCheck.Evaluate(peer, ports, input ?? InputFilter.Open)));
    }

    private static string Describe(PeerProbe peer) => peer.Indirect is { } path ? $"{peer.Name} ({path})"
        : peer.PacketBytesMax is { } bytes ? $"{peer.Name} with packets up to {bytes} bytes"
        : $"{peer.Name} (not pinged)";

    public static Diagnosis Subnets(SubnetFacts facts) => Diagnosis.Of(
        "subnets",
        "no network of the mesh overlaps a route of this host or another Docker network",
        from overlay in facts.Overlays
        from other in facts.Others
        where overlay.Subnet.Overlaps(other.Subnet)
        let command = ShellCommand.Of($"meshnet network rm {overlay.Name}")
        select DoctorProblems.SubnetOverlap.Raise(overlay.Name, (network: overlay.Name, subnet: $"{overlay.Subnet}", other: other.What, otherSubnet: $"{other.Subnet}", command)));

    public static Diagnosis Stale(StaleFacts facts)
    {
        ImmutableArray<string> left =
        [
            .. facts.Namespaces.Except(facts.IsInMesh ? facts.UsedNetworks : []).Select(name => $"namespace {name}"),
            .. facts.Links.Except(facts.IsInMesh ? facts.UsedLinks : []).Select(name => $"link {name}"),
        ];
        ProblemType<string> stale = facts.IsInMesh ? DoctorProblems.StaleObjects : DoctorProblems.StaleOutsideMesh;
        return Diagnosis.Of("left over", "every namespace and link that MeshNet created is in use", left.IsEmpty ? [] : [stale.Raise("", string.Join(", ", left))]);
    }

    /// <param name="checks">The other checks' findings. They say more than the daemon's problem with the same code, which is left out.</param>
    public static Diagnosis Status(
        IEnumerable<ProblemType> types,
        string state,
        ImmutableArray<ProblemDetail> problems,
        ImmutableArray<Finding> checks)
    {
        IEnumerable<Finding> findings =
            from problem in problems
            where problem.Code.Length == 0 || checks.All(finding => finding.Code != problem.Code)
            select Of(problem, types.FirstOrDefault(type => type.Code == problem.Code));
        return new("daemon", $"this host is {state}", [.. findings]);
    }

    /// <summary>A command that only inspects is no fix, so the reference's help takes its place. The doctor does not prescribe itself.</summary>
    private static Finding Of(ProblemDetail problem, ProblemType? type)
    {
        string beforeAdvice = $"{problem.Message}: ";
        if (problem.Remedy.Length == 0 && problem.Text.StartsWith(beforeAdvice, StringComparison.Ordinal))
        {
            return new(problem.Message, problem.Text[beforeAdvice.Length..]) { Code = problem.Code };
        }

        string command = problem.Remedy == "meshnet doctor" ? "" : problem.Remedy;

        // On a member that has lost its state, 'meshnet init' would create a second mesh.
        bool isFix = command.Length > 0 && !problem.Inspects && problem.Code != MeshProblems.NotInMesh.Code;
        return new(
            problem.Remedy.Length > 0 ? problem.Message : problem.Text,
            isFix ? command : Help(type))
        {
            Code = problem.Code,
            Command = command,
            Inspects = problem.Inspects && command.Length > 0,
        };
    }

    /// <summary>The reference's help, without the sentence that sends its reader to the doctor.</summary>
    private static string Help(ProblemType? type) => type?.Help is { } help
        ? string.Join(". ", help.Split(". ").Where(sentence => !sentence.StartsWith("Doctor ", StringComparison.Ordinal)))
        : "see /usr/share/doc/meshnet/docs/reference/problems.md; 'meshnet status' shows whether it is still there";
}
