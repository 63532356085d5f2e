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
        Option<bool> full = new(StatusLines.FullOption)
        {
            Description = "On a terminal, list every port, path, problem and notice, as in a pipe",
        };
        Command command = new("status", "Show the state of this host, what is wrong, and how to fix it")
        {
            context.Json, check, full,
        };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            TextWriter output = parsed.InvocationConfiguration.Output;
            bool isForPerson = !parsed.GetValue(context.Json) && context.IsTerminal(output);
            StatusLines lines = new(output, isForPerson && !parsed.GetValue(full));
            if (hosts.AreAsked(parsed))
            {
                Task shown = isForPerson
                    ? SummarizeAllAsync(context, hosts, parsed, lines, cancellation)
                    : StreamAllAsync(context, hosts, parsed, lines, cancellation);
                await shown;
                return;
            }

            using DaemonClient daemon = context.Connect(parsed);
            StatusReport status = await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);
            context.Show(parsed, status, ModelJson.Default.StatusReport, _ => Print(output, lines, status, isForPerson));
            if (parsed.GetValue(check) && !status.Problems.IsEmpty)
            {
                throw new CliException(status.Problems.Length == 1 ? "this host has a problem" : $"this host has {status.Problems.Length} problems");
            }
        }));
        return command;
    }

    /// <summary>Waits for all hosts, so that the problems can come first.</summary>
    private static async Task SummarizeAllAsync(
        CliContext context, AllHosts hosts, ParseResult parsed, StatusLines lines, CancellationToken cancellation)
    {
        TextWriter output = parsed.InvocationConfiguration.Output;
        ImmutableArray<HostReply<StatusReport>> replies =
            [.. await hosts.AskAsync(context, parsed, "status", null, ModelJson.Default.StatusReport, cancellation).ToListAsync(cancellation)];
        PrintProblems(output, lines, replies);
        foreach (HostReply<StatusReport> reply in replies.OrderBy(reply => reply.Answer is not null).ThenBy(reply => reply.Host, StringComparer.Ordinal))
        {
            if (reply.Answer is { } status)
            {
                PrintLine(output, reply.Host, status);
            }
            else
            {
                output.WriteLine(reply.Silence);
            }
        }

        PrintNotices(output, lines, replies);
        lines.End();
        Evaluate(replies);
    }

    /// <summary>For scripts: each host's line as it arrives.</summary>
    private static async Task StreamAllAsync(
        CliContext context, AllHosts hosts, ParseResult parsed, StatusLines lines, CancellationToken cancellation)
    {
        ImmutableArray<HostReply<StatusReport>> replies = await hosts.ShowAsync(
            context, parsed, "status", null, ModelJson.Default.StatusReport, PrintLine, cancellation);
        if (!parsed.GetValue(context.Json))
        {
            PrintProblems(parsed.InvocationConfiguration.Output, lines, replies);
            PrintNotices(parsed.InvocationConfiguration.Output, lines, replies);
        }

        Evaluate(replies);
    }

    private static void Evaluate(ImmutableArray<HostReply<StatusReport>> replies) => AllHosts.Evaluate(
        replies,
        status => status.Problems.IsEmpty,
        [.. replies.SelectMany(reply => reply.Answer?.ShutDownHosts() ?? [])]);

    private static void PrintLine(TextWriter output, string host, StatusReport status) => output.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{host}: {StateOf(status)}; hosts alive: {status.NodesAlive} of {status.NodesKnown}, "
        + $"networks: {status.Networks}, endpoints: {status.Endpoints}, docker: {status.Docker}"));

    /// <summary>Prints each problem once, with all hosts that report it.</summary>
    private static void PrintProblems(
        TextWriter output, StatusLines lines, ImmutableArray<HostReply<StatusReport>> replies)
    {
        (ProblemDetail Problem, string Hosts)[] found = Merge(replies, status => status.ProblemDetails);
        foreach (((_, string hosts), string text) in lines.Problems(found, one => one.Problem))
        {
            output.WriteLine($"problem on {hosts}: {text}");
        }
    }

    private static void PrintNotices(
        TextWriter output, StatusLines lines, ImmutableArray<HostReply<StatusReport>> replies)
    {
        (ProblemDetail Notice, string Hosts)[] found = Merge(replies, status => status.NoticeDetails);
        Dictionary<ProblemDetail, string> hosts = found.ToDictionary();
        lines.Notices(
            [.. found.Select(one => one.Notice)],
            hasProblems: replies.Any(reply => reply.Answer is { ProblemDetails.IsEmpty: false }),
            notice => output.WriteLine($"notice on {hosts[notice]}: {notice}"));
    }

    /// <summary>Each different problem or notice, with the hosts that report it.</summary>
    private static (ProblemDetail, string)[] Merge(
        ImmutableArray<HostReply<StatusReport>> replies, Func<StatusReport, ImmutableArray<ProblemDetail>> listOf) =>
    [
        .. from reply in replies
           from problem in reply.Answer is { } status ? listOf(status) : []
           group (Problem: problem, reply.Host) by problem.ToString() into same
           let hosts = same.Select(one => one.Host).Distinct().Order(StringComparer.Ordinal)
           select (same.First().Problem, string.Join(", ", hosts)),
    ];

    private static string Describe(ImmutableArray<NarrowPathRow> narrow) =>
        narrow.IsEmpty ? "" : $"; narrower path to {KernelResult.Summary(", ", [.. narrow.Select(path => $"{path.Host} ({path.Mtu})")])}";

    /// <summary>True for "3 of 3 hosts together".</summary>
    private static bool IsComplete(string admin) => admin.Split(' ') is [string together, "of", string hosts, ..] && together == hosts;

    private static void Print(TextWriter output, StatusLines lines, StatusReport status, bool isTerminal)
    {
        ImmutableArray<ProblemDetail> problems = status.ProblemDetails;
        foreach ((_, string text) in lines.Problems(problems, problem => problem))
        {
            lines.Line("problem", text);
        }

        if (isTerminal && !problems.IsEmpty)
        {
            output.WriteLine();
        }

        PrintFacts(lines, status, isTerminal);
    }

    /// <summary>A person would take the state "ready" to mean that nothing is wrong.</summary>
    private static string StateOf(StatusReport status)
    {
        string state = status.Drain.Length > 0 ? $"{status.State}, drained" : status.State;
        return (status.State, status.ProblemDetails.Length) switch
        {
            (HostState.Ready, 1) => $"{state} (1 problem)",
            (HostState.Ready, > 1 and int count) => $"{state} ({count} problems)",
            _ => state,
        };
    }

    private static void PrintFacts(StatusLines lines, StatusReport status, bool isTerminal)
    {
        void Line(string label, string value) => lines.Line(label, value);

        Line("meshnet", status.Version);
        Line("state", StateOf(status));
        if (status.NodeId.Length > 0)
        {
            Line("host", $"{status.Node} ({status.NodeId})");
            Line("mesh", status.ClusterId);
            Line("address", status.Address);
            Line("underlay", status.Underlay);
            Line("mtu", status.Mtu == 0 ? "not known" : string.Create(CultureInfo.InvariantCulture, $"{status.Mtu} in containers{Describe(status.NarrowPaths)}"));
            Line("hosts", $"{status.NodesAlive} alive of {status.NodesKnown}");
            Line("networks", status.Networks.ToString(CultureInfo.InvariantCulture));
            Line("endpoints", status.Endpoints.ToString(CultureInfo.InvariantCulture));
        }

        if (status.FastPath.Length > 0)
        {
            Line("fast path", status.FastPath);
        }

        PrintLists(lines, status);
        if (status.Admin is { } admin && !(isTerminal && IsComplete(admin)))
        {
            Line("admin", isTerminal ? $"{admin} (the admin cluster serves --all, trace and the web page; containers do not need it)" : admin);
        }

        if (status.Import is { } import)
        {
            Line("import", import);
        }

        Line("docker", status.Docker);
        lines.Notices(status.NoticeDetails, !status.ProblemDetails.IsEmpty, notice => Line("notice", $"{notice}"));
        lines.End();
    }

    private static void PrintLists(StatusLines lines, StatusReport status)
    {
        int direct = status.Paths.Count(path => path.Reason.Length == 0);
        lines.List(
            "path",
            [.. status.Paths.Select(path => $"{path.Network} to {path.Host}: {Describe(path)}")],
            $"{direct} direct, {status.Paths.Length - direct} through VXLAN");
        lines.List(
            "port",
            [.. status.Published.Select(port => $"{port.Container} {port.Port}/{port.Protocol} -> {port.Host}")],
            $"{status.Published.Length} published");
        lines.List(
            "exposed",
            [
                .. from own in status.Exposed
                   select $"{own.Network}: {Table.Both(own.Address, own.IPv6Address)} on {own.Interface}",
            ],
            Printable.List([.. status.Exposed.Select(own => own.Network)]));
        lines.List(
            "edge",
            [.. status.Edges.Select(edge => $"{edge.Name} at {edge.Address}: {edge.Summary()}")],
            Printable.List([.. status.Edges.Select(edge => edge.Name)]));
    }

    private static string Describe(WayRow path) =>
        path.Reason.Length == 0 ? "direct" : $"through VXLAN, because {path.Reason}";
}
