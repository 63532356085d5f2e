using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Drains;

/// <summary><c>meshnet node drain|resume</c> and <c>meshnet service wait|drain|resume</c>.</summary>
public static class DrainCommands
{
    public static void AddTo(RootCommand root, CliContext context)
    {
        Command node = root.Subcommands.Single(command => command.Name == "node");
        node.Add(DrainHost(context));
        node.Add(ResumeHost(context));
        Command service = root.Subcommands.Single(command => command.Name == "service");
        service.Add(Wait(context));
        service.Add(DrainContainers(context));
        service.Add(ResumeContainers(context));
    }

    public static Option<string> ReadyTimeout() =>
        HostReplies.Timeout("2m", "How long a container may take until it listens and is healthy");

    private static Option<string> DrainTimeout() =>
        HostReplies.Timeout("2m", "How long to wait for open connections. The drain stays in force afterwards");

    private static Argument<string?> HostArgument() =>
        new("host") { Description = "Its name or id; default: this host", Arity = ArgumentArity.ZeroOrOne };

    private static Argument<string[]> ContainersArgument() =>
        new("container") { Description = "Names or ids of containers on this host", Arity = ArgumentArity.OneOrMore };

    private static Command DrainHost(CliContext context)
    {
        Argument<string?> host = HostArgument();
        Option<string> timeout = DrainTimeout();
        Option<bool> shutdown = new("--shutdown")
        {
            Description = "This host is about to shut down, and resumes by itself afterwards; systemd runs this",
        };
        Command command = new("drain", "Send a host's requests to other hosts, and wait for its open connections")
        {
            host, timeout, shutdown, context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            TimeSpan limit = DurationOption.Parse(timeout.Name, parsed.GetValue(timeout)!);
            using DaemonClient daemon = context.Connect(parsed);
            string? other = await FindOtherAsync(daemon, parsed.GetValue(host), cancellation);
            if (other is not null && parsed.GetValue(shutdown))
            {
                throw new CliException("--shutdown is only for the host that shuts down: leave it out");
            }

            TextWriter progress = context.Progress(parsed);
            DrainClient drain = new(daemon, other, progress);
            Answer answer = await drain.DrainAsync(new() { Shutdown = parsed.GetValue(shutdown) }, cancellation);
            progress.WriteLine(answer.Message);
            DrainOutcome outcome = await drain.WaitAsync([], limit, check: null, cancellation);
            string resume = ShellCommand.Of($"meshnet node resume {outcome.Status.Host}");
            Report(context, parsed, outcome, outcome.Status.Host, limit, parsed.GetValue(shutdown) ? null : resume);
        }));
        return command;
    }

    private static Command ResumeHost(CliContext context)
    {
        Argument<string?> host = HostArgument();
        Command command = new("resume", "Let a drained host get requests again") { host };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter output = parsed.InvocationConfiguration.Output;
            DrainClient drain = new(daemon, await FindOtherAsync(daemon, parsed.GetValue(host), cancellation), output);
            output.WriteLine((await drain.ResumeAsync(new(), cancellation)).Message);
        }));
        return command;
    }

    private static Command Wait(CliContext context)
    {
        Argument<string[]> names = ContainersArgument();
        Option<string> timeout = ReadyTimeout();
        Command command = new("wait", "Wait until containers listen and are healthy") { names, timeout };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            TimeSpan limit = DurationOption.Parse(timeout.Name, parsed.GetValue(timeout)!);
            using DaemonClient daemon = context.Connect(parsed);
            ReadinessClient readiness = new(daemon, parsed.InvocationConfiguration.Output, limit);
            ReadinessRow[] rows = await FindAsync(readiness, parsed.GetValue(names)!, cancellation);
            await readiness.WaitAsync(rows, limit, cancellation);
        }));
        return command;
    }

    private static Command DrainContainers(CliContext context)
    {
        Argument<string[]> names = ContainersArgument();
        Option<string> timeout = DrainTimeout();
        Command command = new("drain", "Send containers' requests to others, and wait for their open connections")
        {
            names, timeout, context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            TimeSpan limit = DurationOption.Parse(timeout.Name, parsed.GetValue(timeout)!);
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter progress = context.Progress(parsed);
            ReadinessClient readiness = new(daemon, progress, limit);
            ReadinessRow[] rows = await FindAsync(readiness, parsed.GetValue(names)!, cancellation);
            DrainClient drain = new(daemon, host: null, progress);
            Answer answer = await drain.DrainAsync(new() { Containers = [.. parsed.GetValue(names)!] }, cancellation);
            progress.WriteLine(answer.Message);
            DrainOutcome outcome = await drain.WaitAsync([.. rows.Select(row => row.Id)], limit, null, cancellation);
            string[] found = [.. rows.Select(row => row.Name)];
            string resume = ShellCommand.Of($"meshnet service resume {found}");
            Report(context, parsed, outcome, string.Join(", ", found), limit, resume, failsIfNeeded: true);
        }));
        return command;
    }

    private static Command ResumeContainers(CliContext context)
    {
        Argument<string[]> names = ContainersArgument();
        Command command = new("resume", "Let drained containers get requests again") { names };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter output = parsed.InvocationConfiguration.Output;
            DrainRequest request = new() { Containers = [.. parsed.GetValue(names)!] };
            output.WriteLine((await new DrainClient(daemon, null, output).ResumeAsync(request, cancellation)).Message);
        }));
        return command;
    }

    private static Task<ReadinessRow[]> FindAsync(
        ReadinessClient readiness, string[] names, CancellationToken cancellation) =>
        Task.WhenAll(names.Select(name => readiness.ReadAsync(name, cancellation)));

    /// <summary>This host needs no admin cluster, even if it is named.</summary>
    /// <returns>Null if the text is missing, or means this host.</returns>
    private static async Task<string?> FindOtherAsync(DaemonClient daemon, string? text, CancellationToken cancellation)
    {
        if (text is null)
        {
            return null;
        }

        NodeRow[] nodes = await daemon.GetAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray, cancellation);
        NodeRow[] found = [.. HostNames.Find(nodes.Where(node => node.IsMember()), text.Trim(), Identify)];
        return found switch
        {
            [{ Self: true }] => null,
            [var only] => only.Id,
            [] => throw new CliException($"there is no host '{text}': see 'meshnet node ls'"),
            _ => throw new CliException($"several hosts are called {text}: give an id from 'meshnet node ls --all'"),
        };

        static (NodeId, string) Identify(NodeRow node) => (NodeId.Parse(node.Id), node.Name);
    }

    /// <param name="resume">The command that ends the drain; null if it ends by itself.</param>
    /// <param name="failsIfNeeded">A script goes on to stop the containers, which must not end a service.</param>
    private static void Report(
        CliContext context,
        ParseResult parsed,
        DrainOutcome outcome,
        string what,
        TimeSpan limit,
        string? resume,
        bool failsIfNeeded = false)
    {
        context.Show(parsed, outcome.Status, ModelJson.Default.DrainStatus, output =>
            Array.ForEach([.. outcome.Exceptions()], output.WriteLine));
        string undo = resume is null ? "" : $". To undo the drain, run '{resume}'";
        if (outcome.Remaining.Length > 0)
        {
            throw new CliException($"still waiting for {outcome.Remaining} after {Durations.Format(limit)}{undo}");
        }

        if (failsIfNeeded && outcome.Needed.Length > 0)
        {
            throw new CliException($"start another container before you stop {what}{undo}");
        }

        context.Progress(parsed).WriteLine($"drained {what}{undo}");
    }
}
