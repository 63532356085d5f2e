using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Services;

/// <summary><c>meshnet service ls|inspect|use|forget</c>.</summary>
public static class ServiceCommands
{
    public const string Route = "/meshnet/services";
    public const string ChoiceRoute = "/meshnet/service-choices";

    public static Command Create(CliContext context) =>
        new("service", "Show services, and decide which containers their clients use")
        {
            List(context),
            Inspect(context),
            Use(context),
            Forget(context),
        };

    private static Argument<string> NameArgument() =>
        new("name") { Description = "As in 'meshnet service ls', such as shop/db. The project may be left out" };

    private static Command List(CliContext context)
    {
        Command command = new("ls", "List the services of all hosts, running or not") { context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ServiceRow[] rows = await daemon.GetAsync(Route, ModelJson.Default.ServiceRowArray, cancellation);
            context.Show(parsed, rows, ModelJson.Default.ServiceRowArray, output => PrintRows(output, rows));
        }));
        return command;
    }

    private static Command Inspect(CliContext context)
    {
        Argument<string> name = NameArgument();
        Command command = new("inspect", "Say who gets which container of a service, and why") { name, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            string path = PathOf(Route, parsed.GetValue(name)!);
            ServiceInspection[] found =
                await daemon.GetAsync(path, ModelJson.Default.ServiceInspectionArray, cancellation);
            context.Show(parsed, found, ModelJson.Default.ServiceInspectionArray, output => Print(output, found));
        }));
        return command;
    }

    private static Command Use(CliContext context)
    {
        Argument<string> name = NameArgument();
        Argument<string?> host = new("host")
        {
            Description = "The host whose containers every client uses",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> all = new("--all") { Description = "The containers are replicas, even if they have data" };
        Command command = new("use", "Send a service's clients to one host, or to all of its containers")
        {
            name,
            host,
            all,
            context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ServiceChoiceRequest request = new(parsed.GetValue(name)!, parsed.GetValue(host), parsed.GetValue(all));
            Answer answer =
                await daemon.PostAsync(ChoiceRoute, request, RequestJson.Default.ServiceChoiceRequest, cancellation);
            context.Show(parsed, answer, ModelJson.Default.Answer, output => output.WriteLine(answer.Message));
        }));
        return command;
    }

    private static Command Forget(CliContext context)
    {
        Argument<string> name = NameArgument();
        Command command = new("forget", "Drop a service's choice, and what is remembered of its removed containers")
        {
            name,
            context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.DeleteAsync(PathOf(ChoiceRoute, parsed.GetValue(name)!), cancellation);
            context.Show(parsed, answer, ModelJson.Default.Answer, output => output.WriteLine(answer.Message));
        }));
        return command;
    }

    /// <summary>A URL's path cannot have a part that is empty or only dots.</summary>
    private static string PathOf(string route, string name) => name.Trim().Trim('.').Length > 0
        ? $"{route}/{Uri.EscapeDataString(name)}"
        : throw new CliException($"'{name}' is not a service's name: see 'meshnet service ls'");

    private static void PrintRows(TextWriter output, IEnumerable<ServiceRow> rows)
    {
        Table.Print(output, ["NAME", "NETWORKS", "HOSTS", "READY", "PORTS", "CLIENTS USE"], rows.Select(CellsOf));
        foreach (ServiceRow row in rows.Where(row => row.State is "failed" or "degraded"))
        {
            output.WriteLine(Printable.Of($"{row.State}: {row.Name}: {row.Cause}: {row.Advice}"));
        }

        foreach (ServiceRow row in rows.Where(row => !row.Drained.IsEmpty))
        {
            string containers = Printable.List([.. row.Drained.Select(one => $"{one.Name} on {one.Host}")]);
            output.WriteLine(Printable.Of($"drained: {row.Name}: {containers}"));
        }
    }

    private static string[] CellsOf(ServiceRow row) =>
    [
        row.Name,
        Cell(row.Networks),
        Cell(row.Hosts),
        $"{row.Ready}/{row.Containers}",
        Cell([.. row.Ports, .. row.IngressPorts.Select(port => $"ingress {port}")]),
        row.Clients,
    ];

    private static void Print(TextWriter output, ServiceInspection[] found)
    {
        PrintRows(output, found.Select(one => one.Service));
        ServiceContainer[] running = [.. found.SelectMany(one => one.Running).Distinct()];
        if (running.Length > 0)
        {
            output.WriteLine();
            Table.Print(
                output, ["CONTAINER", "HOST", "STATE"], running.Select(one => new[] { one.Name, one.Host, one.State }));
        }

        // Services that share a name have the same answers.
        foreach (IGrouping<(string Name, string Network), NameAnswerRow> asked in
            found.SelectMany(one => one.Answers).GroupBy(one => (one.Name, one.Network)))
        {
            output.WriteLine();
            output.WriteLine(Printable.Of($"Who gets what for the name {asked.Key.Name} in {asked.Key.Network}:"));
            foreach (string[] lines in Describe([.. asked]).DistinctBy(lines => lines[0]))
            {
                Array.ForEach(lines, line => output.WriteLine(Printable.Of(line)));
            }
        }
    }

    /// <summary>Leaves out a project whose clients get the same as all others.</summary>
    private static IEnumerable<string[]> Describe(NameAnswerRow[] answers)
    {
        NameAnswerRow[] general = [.. answers.Where(one => one.Project.Length == 0)];
        NameAnswerRow[] special = [.. answers.Where(one => !general.Any(other => Outcome(other) == Outcome(one)))];
        return from one in special.Concat(general)
               let clients = one.Project.Length > 0 ? $"project {one.Project}"
                   : special.Length > 0 ? "other clients"
                   : "clients"
               select new[] { $"  {clients} {Outcome(one)}", $"    {one.Reason}" };

        static string Outcome(NameAnswerRow row)
        {
            string[] containers = [.. row.Containers.Select(one => $"{one.Name} on {one.Host}")];
            return $"on {Cell(row.Hosts)}: {(containers.Length == 0 ? "no answer" : Printable.List(containers))}";
        }
    }

    private static string Cell(ImmutableArray<string> items) => items.IsEmpty ? "-" : Printable.List(items);
}
