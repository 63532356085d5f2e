using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>The last step of a trace to a port: the connection itself.</summary>
/// <param name="Unverified">Why no packet has tested the connection; null if one has, or a fault was found.</param>
public sealed record ConnectionCheck(TraceStep Step, string? Unverified = null)
{
    public bool HasConnected => Step.Fault is null && Unverified is null;

    /// <summary>The server's policy allows the port, whether or not it is enforced.</summary>
    public bool IsAllowed { get; init; }

    /// <param name="port">Null for one that the policy allows.</param>
    /// <param name="isEnforced">The server's host applies a policy to this client.</param>
    /// <returns>Null if no port was given, and none can be chosen.</returns>
    public static async Task<ConnectionCheck?> RunAsync(
        ITraceHosts hosts, TraceEnd from, TraceEnd to, string? port, bool isEnforced)
    {
        // The server's host comes first, because it knows which of the allowed ports are in use.
        (TraceConnection? server, string error) = await AskAsync(hosts, to, from, to, port);
        TraceConnection? client = server;
        if (from.NodeId != to.NodeId)
        {
            (client, error) = await AskAsync(hosts, from, from, to, server?.Port ?? port);
        }

        TraceConnection? known = server ?? client;
        if ((known?.Port ?? port) is not { Length: > 0 } tried)
        {
            return null;
        }

        ConnectionCheck check = Of(from, to, tried, client, error);
        Problem? cause = known switch
        {
            _ when check.HasConnected => null,
            { ClientLimit: { } limit } => TraceProblems.ClientLimited.Raise(
                from.Name, (from.Name, limit, $"{tried} of {to.Name}")),
            { Allowed: false } when isEnforced => TraceProblems.PortDenied.Raise(to.Name, (to.Name, tried, from.Name)),
            { ListenerError: { } reason } => TraceProblems.NotListening.Raise(to.Name, (to.Name, reason)),
            _ => null,
        };
        string node = known?.ClientLimit is null ? to.Node : from.Node;
        ConnectionCheck explained = cause is null ? check : new(TraceStep.Of(node, check.Step.Matter, "", cause));
        return explained with { IsAllowed = known is not { Allowed: false } };
    }

    public static Task<(TraceConnection? Answer, string Error)> AskAsync(
        ITraceHosts hosts, TraceEnd at, TraceEnd from, TraceEnd to, string? port) => hosts.AskAsync(
            at,
            $"trace/{from.Endpoint}/{to.Endpoint}/connection?port={Uri.EscapeDataString(port ?? "")}",
            ModelJson.Default.TraceConnection);

    /// <param name="attempt">The answer of the client's host; null if there is none.</param>
    /// <param name="silence">Why there is none.</param>
    public static ConnectionCheck Of(TraceEnd from, TraceEnd to, string port, TraceConnection? attempt, string silence)
    {
        string matter = $"{from.Name} connects to {to.Name}";
        if (attempt is { Milliseconds: { } time })
        {
            string seen = string.Create(CultureInfo.InvariantCulture, $"TCP to {attempt.Address} in {time:0.0} ms");
            return new(TraceStep.Of(from.Node, matter, seen, null) with { Address = attempt.Address });
        }

        if (attempt is { Unrouted: true, Address: { } unrouted })
        {
            Problem unsent = TraceProblems.Unrouted.Raise(from.Name, (from.Name, unrouted));
            return new(TraceStep.Of(from.Node, matter, "", unsent));
        }

        if (attempt is { Error: { } error, Address: { } address })
        {
            Problem failed = TraceProblems.ConnectionFailed.Raise(to.Name, (from.Name, to.Name, address, error));
            return new(TraceStep.Of(to.Node, matter, "", failed));
        }

        string why = attempt switch
        {
            null => $"{from.Node} does not respond ({silence})",
            _ when port.EndsWith("tcp", StringComparison.Ordinal) => $"MeshNet cannot connect there from {from.Name}",
            _ => "only TCP can be tested without sending data to the server",
        };
        TraceStep untested = TraceStep.Of(from.Node, matter, $"{port} is not tested", null);
        return new(untested, $"nothing was sent to {port}: {why}");
    }
}
