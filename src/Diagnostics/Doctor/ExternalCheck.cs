using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Checks the address of <c>advertise-external</c>, which only another host's packets can confirm.</summary>
public static class ExternalCheck
{
    private const string Matter = "external address";

    private const int WitnessesMax = 3;

    /// <summary>
    /// Asks hosts at other sites to connect to the address. A working path proves nothing, because a host that joined
    /// through another address keeps using that.
    /// </summary>
    /// <returns>Nothing for a host without such an address.</returns>
    public static async Task<Diagnosis[]> RunAsync(
        string? external, ImmutableArray<NodeRow> nodes, DaemonClient daemon, CancellationToken cancellation)
    {
        if (external is null || nodes.FirstOrDefault(node => node.Self) is not { } self)
        {
            return [];
        }

        // Many routers do not lead a host on the same LAN back in.
        IEnumerable<NodeRow> far = nodes.Where(node => node is { Self: false, Status: "alive", Path: not "lan" });
        (string, TraceConnection?)[] asked =
            await Task.WhenAll(far.Take(WitnessesMax).Select(AskAsync));
        return [Evaluate(external, self, asked)];

        async Task<(string, TraceConnection?)> AskAsync(NodeRow witness)
        {
            string path = $"/meshnet/hosts/{witness.Id}/dial/{self.Id}";
            try
            {
                TraceConnection attempt =
                    await daemon.GetAsync(path, ModelJson.Default.TraceConnection, cancellation);
                return (witness.Name, attempt);
            }
            catch (CliException)
            {
                // A silent or older host is no witness. Without any, the address is reported as untested.
                return (witness.Name, null);
            }
        }
    }

    public static Diagnosis Evaluate(string external, NodeRow self, (string Host, TraceConnection? Attempt)[] asked)
    {
        string[] connected = [.. asked.Where(one => one.Attempt?.Milliseconds is not null).Select(one => one.Host)];
        Problem? finding = self switch
        {
            { Inbound: "translated", PublicAddress.Length: > 0 } => Wrong($"they see it as {self.PublicAddress}"),
            _ when self.IsOutboundOnly() => Wrong("only its own connections get through"),
            _ when connected.Length > 0 => null,
            _ when Array.Find(asked, one => one.Attempt?.Error is not null) is (string host, { } failed) =>
                Wrong($"{host} cannot connect to {failed.Address} ({failed.Error})"),
            _ => DoctorProblems.ExternalUntested.Raise("", external),
        };
        return finding is null
            ? Diagnosis.Of(Matter, $"{Printable.List(connected)} can connect to {external}")
            : Diagnosis.Of(Matter, "", finding);

        Problem Wrong(string evidence) => DoctorProblems.ExternalWrong.Raise("", (external, evidence));
    }
}
