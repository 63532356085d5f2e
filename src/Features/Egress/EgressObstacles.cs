using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Features.Egress;

/// <summary>Finds a reason on our side why an outbound connection failed.</summary>
internal static class EgressObstacles
{
    private static readonly ProblemType[] s_ipv4 =
    [
        FirewallProblems.DockerRulesMissing, FirewallProblems.EgressBlocked, FirewallProblems.EgressRestricted,
        FirewallProblems.NoMasquerade,
    ];

    /// <param name="exit">The exit host or edge; null if the connection leaves locally.</param>
    /// <returns>The step, with that reason in place of the advice to check the server.</returns>
    public static async Task<TraceStep> ExplainAsync(ITraceHosts hosts, TraceEnds ends, TraceStep step, string? exit)
    {
        if (step.Fault is not { } fault)
        {
            return step;
        }

        (StatusReport? status, _) =
            await hosts.AskAsync(ends.From, "status", ModelJson.Default.StatusReport);
        ProblemDetail? cause = status?.ProblemDetails.Concat(status.NoticeDetails)
            .FirstOrDefault(problem => MayBlock(problem, ends));
        string repair = (cause, exit) switch
        {
            (not null, _) => $"{ends.From.Node} reports a likely cause: {cause}",
            (_, not null) => $"check that the firewall of {exit} forwards it (on a member, 'meshnet status' reports "
                + $"drops); then {fault.Repair}",
            _ => fault.Repair,
        };
        return step with { Fault = fault with { Repair = repair } };
    }

    private static bool MayBlock(ProblemDetail problem, TraceEnds ends)
    {
        if (AddressText.Address(ends.To.Endpoint)?.AddressFamily == AddressFamily.InterNetwork)
        {
            return s_ipv4.Any(type => type.Code == problem.Code) || StopsForwarding(problem, "ipv4");
        }

        bool isConfined = problem.Code == GatewayProblems.Ipv6Confined.Code && problem.Subject == ends.Network;
        return isConfined || StopsForwarding(problem, "ipv6");
    }

    private static bool StopsForwarding(ProblemDetail problem, string family) =>
        problem.Code == GatewayProblems.ForwardingOff.Code
        && problem.Remedy.Contains($"net.{family}.", StringComparison.Ordinal)
        && problem.Remedy.Contains("forward", StringComparison.Ordinal);
}
