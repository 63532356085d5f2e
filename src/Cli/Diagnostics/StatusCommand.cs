using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Diagnostics;

/// <summary><c>meshnet status</c>: this host's state, what is wrong, and what to do about it.</summary>
public static class StatusCommand
{
    public static Command Create(CliContext context)
    {
        Option<bool> check = new("--check") { Description = "Exit with code 1 while there is a problem, as --all always does" };
        Command command = new("status", "Show the state of this host, what is wrong, and how to fix it") { context.Json, check };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            if (hosts.AreAsked(parsed))
            {
                bool isForPerson = !parsed.GetValue(context.Json) && context.IsTerminal(parsed.InvocationConfiguration.Output);
                await (isForPerson ? SummarizeAllAsync(context, hosts, parsed, cancellation) : StreamAllAsync(context, hosts, parsed, cancellation)).ConfigureAwait(false);
                return;
            }

            using DaemonClient daemon = context.Connect(parsed);
            StatusReport status = await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation).ConfigureAwait(false);
            context.Show(parsed, status, ModelJson.Default.StatusReport, output => Print(output, status, context.IsTerminal(output)));
            if (parsed.GetValue(check) && !status.Problems.IsEmpty)
            {
                throw new CliException(status.Problems.Length == 1 ? "this host has a problem" : $"this host has {status.Problems.Length} problems");
            }
        }));
        return command;
    }

    /// <summary>Waits for all hosts, so that the problems can come first.</summary>
    private static async Task SummarizeAllAsync(CliContext context, AllHosts hosts, ParseResult parsed, CancellationToken cancellation)
    {
        TextWriter output = parsed.InvocationConfiguration.Output;
        ImmutableArray<HostReply<StatusReport>> replies =
            [.. await hosts.AskAsync(context, parsed, "status", null, ModelJson.Default.StatusReport, cancellation).ToListAsync(cancellation).ConfigureAwait(false)];
        PrintProblems(output, replies);
        foreach (HostReply<StatusReport> reply in replies.OrderBy(reply => reply.Answer is not null).ThenBy(reply => reply.Host, StringComparer.Ordinal))
        {
            if (reply.Answer is { } status)
            {
                PrintLine(output, reply.Host, WithProblemCount(status));
            }
            else
            {
                output.WriteLine(reply.Silence);
            }
        }

        AllHosts.Evaluate(replies, status => status.Problems.IsEmpty);
    }

    /// <summary>For scripts: each host's line as it arrives, in the order and with the values of earlier versions.</summary>
    private static async Task StreamAllAsync(CliContext context, AllHosts hosts, ParseResult parsed, CancellationToken cancellation)
    {
        ImmutableArray<HostReply<StatusReport>> replies = await hosts.ShowAsync(
            context, parsed, "status", null, ModelJson.Default.StatusReport, PrintLine, cancellation).ConfigureAwait(false);
        if (!parsed.GetValue(context.Json))
        {
            PrintProblems(parsed.InvocationConfiguration.Output, replies);
        }

        AllHosts.Evaluate(replies, status => status.Problems.IsEmpty);
    }

    private static void PrintLine(TextWriter output, string host, StatusReport status) => output.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{host}: {status.State}; hosts alive: {status.NodesAlive} of {status.NodesKnown}, networks: {status.Networks}, endpoints: {status.Endpoints}, "
        + $"docker: {status.Docker}"));

    /// <summary>Prints each problem once, with all hosts that report it.</summary>
    private static void PrintProblems(TextWriter output, ImmutableArray<HostReply<StatusReport>> replies)
    {
        foreach (IGrouping<string, string> problem in replies
            .SelectMany(reply => (reply.Answer?.ListProblems() ?? []).Select(problem => (reply.Host, Problem: problem.ToString())))
            .GroupBy(found => found.Problem, found => found.Host))
        {
            output.WriteLine($"problem on {string.Join(", ", problem.Order(StringComparer.Ordinal))}: {problem.Key}");
        }
    }

    private static string Describe(ImmutableArray<NarrowPathRow> narrow) =>
        narrow.IsEmpty ? "" : $"; narrower path to {KernelResult.Summary(", ", [.. narrow.Select(path => $"{path.Host} ({path.Mtu})")])}";

    /// <summary>True for "3 of 3 hosts together".</summary>
    private static bool IsComplete(string admin) => admin.Split(' ') is [string together, "of", string hosts, ..] && together == hosts;

    private static void Line(TextWriter output, string label, string value) => output.WriteLine($"{label + ":",-12}{value}");

    /// <param name="isTerminal">If not, a script may read the lines, and they keep the labels and values of earlier versions.</param>
    private static void Print(TextWriter output, StatusReport status, bool isTerminal)
    {
        ImmutableArray<ProblemDetail> problems = status.ListProblems();
        foreach (ProblemDetail problem in problems)
        {
            Line(output, "problem", problem.ToString());
        }

        if (isTerminal && !problems.IsEmpty)
        {
            output.WriteLine();
        }

        PrintFacts(output, isTerminal ? WithProblemCount(status) : status, isTerminal);
    }

    /// <summary>A person would take the state "ready" to mean that nothing is wrong.</summary>
    private static StatusReport WithProblemCount(StatusReport status) => status.State == HostState.Ready && status.ListProblems().Length is > 0 and int count
        ? status with { State = count == 1 ? "running, with 1 problem" : $"running, with {count} problems" }
        : status;

    private static void PrintFacts(TextWriter output, StatusReport status, bool isTerminal)
    {
        void Line(string label, string value) => StatusCommand.Line(output, label, value);

        Line("meshnet", status.Version);
        Line("state", status.State);
        if (status.NodeId.Length > 0)
        {
            Line(isTerminal ? "host" : "node", $"{status.Node} ({status.NodeId})");
            Line(isTerminal ? "mesh" : "cluster", status.ClusterId);
            Line("address", status.Address);
            Line("underlay", status.Underlay);
            Line("mtu", status.Mtu == 0 ? "not known" : string.Create(CultureInfo.InvariantCulture, $"{status.Mtu} in containers{Describe(status.NarrowPaths)}"));
            Line(isTerminal ? "hosts" : "nodes", string.Create(CultureInfo.InvariantCulture, $"{status.NodesAlive} alive of {status.NodesKnown}"));
            Line("networks", status.Networks.ToString(CultureInfo.InvariantCulture));
            Line("endpoints", status.Endpoints.ToString(CultureInfo.InvariantCulture));
        }

        if (status.FastPath.Length > 0)
        {
            Line("fast path", status.FastPath);
        }

        foreach (WayRow path in status.Paths)
        {
            Line(isTerminal ? "path" : "way", $"{path.Network} to {path.Host}: {(path.Reason.Length == 0 ? "direct" : $"through VXLAN, because {path.Reason}")}");
        }

        foreach (PublishedRow port in status.Published)
        {
            Line("port", string.Create(CultureInfo.InvariantCulture, $"{port.Container} {port.Port}/{port.Protocol} -> {port.Host}"));
        }

        foreach (ExposureRow own in status.Exposed)
        {
            Line("exposed", $"{own.Network}: {Table.Both(own.Address, own.IPv6Address)} on {own.Interface}");
        }

        foreach (EdgeRow edge in status.Edges)
        {
            Line("edge", $"{edge.Name} at {edge.Address}: {edge.Summary()}");
        }

        if (status.Admin is { } admin && !(isTerminal && IsComplete(admin)))
        {
            Line("admin", isTerminal ? $"{admin} (the admin cluster serves --all, trace and the web page; containers do not need it)" : admin);
        }

        Line("docker", status.Docker);
        IEnumerable<string> notices =
            status.NoticeDetails.IsEmpty ? status.Notices : status.NoticeDetails.Select(notice => $"{notice}");
        foreach (string notice in notices)
        {
            Line("notice", notice);
        }
    }
}
