using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Checks the address of <c>advertise-external</c>, which only another host's packets can confirm.</summary>
public static class ExternalCheck
{
    private const string Matter = "external address";

    /// <returns>Nothing for a host without such an address.</returns>
    public static IEnumerable<Diagnosis> Evaluate(
        string? external, ImmutableArray<NodeRow> nodes, ImmutableArray<PathRow> probes)
    {
        if (external is null || nodes.FirstOrDefault(node => node.Self) is not { } self)
        {
            return [];
        }

        // A host on the same LAN may use this host's own address instead.
        NodeRow[] far = [.. nodes.Where(node => node is { Self: false, Status: "alive", Path: not "lan" })];
        string[] witnesses = [.. far.Where(Arrives).Select(node => node.Name)];
        Problem? finding = self switch
        {
            { Inbound: "translated", PublicAddress.Length: > 0 } => Wrong($"they see it as {self.PublicAddress}"),
            _ when self.IsOutboundOnly() => Wrong("only its own connections get through"),
            _ when far.Length == 0 => DoctorProblems.ExternalUntested.Raise("", external),
            _ when witnesses.Length == 0 => Wrong("no packet that they send there arrives"),
            _ => null,
        };
        return finding is null
            ? [Diagnosis.Of(Matter, $"packets from {Printable.List(witnesses)} arrive at {external}")]
            : [Diagnosis.Of(Matter, "", finding)];

        Problem Wrong(string evidence) => DoctorProblems.ExternalWrong.Raise("", (external, evidence));

        bool Arrives(NodeRow node) =>
            node.Tunnelled ? node.Path == "direct" : probes.Any(probe => probe.Id == node.Id && probe.DatagramIn);
    }
}
