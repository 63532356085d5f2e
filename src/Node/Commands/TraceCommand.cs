using System.CommandLine;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Cli;
using MeshNet.Cli.Edges;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Trace;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet trace A B</c>: the path between two containers, and its first fault.</summary>
public static class TraceCommand
{
    public static Command Create(CliContext context)
    {
        IFeatureTrace[] features = DaemonFeature.TracesOf(FeatureList.All);
        ILookup<bool, string> byStart = features.ToLookup(one => one.StartsOutside, one => $"; or {one.Usage}");
        Argument<string> from = new("FROM")
        {
            Description = "A container or service by name, NAME.NETWORK, address or id, on any host"
                + string.Concat(byStart[true]) + "; or, alone, an "
                + "ingress port as PORT or HOST:PORT, or the name or URL of a site behind an edge, which then gets "
                + "one GET request",
        };
        Argument<string?> to = new("TO")
        {
            Description = "A container, service or virtual IP on the same network, perhaps with a port as in db:5432 "
                + "or dns:53/udp" + string.Concat(byStart[false]),
            Arity = ArgumentArity.ZeroOrOne,
        };
        Command command = new("trace", "Trace a connection and name its first fault; exit code 1 if there is one")
        {
            from,
            to,
            context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            string first = parsed.GetRequiredValue(from);
            string[] both = parsed.GetValue(to) is { } second ? [first, second] : [TraceTarget.ThisHost, first];
            if (both.Any(string.IsNullOrWhiteSpace))
            {
                throw new CliException("name two containers: 'meshnet endpoint ls' lists them");
            }

            using DaemonClient daemon = context.Connect(parsed);
            Uri? site = null;
            if (both[0] == TraceTarget.ThisHost)
            {
                string target = await SiteName.ToTargetAsync(daemon, both[1], cancellation);
                site = SiteName.ToUrl(both[1], target);
                both[1] = target;
            }

            string pair = string.Join('/', both.Select(Uri.EscapeDataString));
            TraceEnds ends = await daemon.GetAsync($"/meshnet/trace/{pair}", ModelJson.Default.TraceEnds, cancellation);
            Hosts hosts = new(daemon, cancellation);
            TraceReport report = await TraceRun.FollowAsync(ends, hosts, features);
            if (site is not null)
            {
                report = await SiteCheck.AppendAsync(report, site, cancellation);
            }

            context.Show(parsed, report, ModelJson.Sentences.TraceReport, output => Print(context, output, report));
            if (report.Fault is { } fault)
            {
                string purpose = fault.Inspects ? "see more" : "fix it";
                throw new CliException($"{fault.What} [{fault.Code}]. To {purpose}, on {fault.Node}: {fault.Repair}")
                {
                    Command = fault.Command,
                };
            }
        }));
        return command;
    }

    private static void Print(CliContext context, TextWriter output, TraceReport report)
    {
        // Tables of the steps that work would hide that a host is unreachable.
        if (report.Fault?.Code == TraceProblems.HostDead.Code)
        {
            return;
        }

        if (!report.Halves.IsEmpty)
        {
            PrintContainers(output, report, context.IsTerminal(output));
        }
        else if (report.Steps is [{ Fault: not null }, ..])
        {
            return;
        }

        // Steps after the first fault usually fail because of it.
        IEnumerable<string[]> rows = report.Steps.TakeWhile(step => step.Fault is null)
            .Select(step => new[] { step.Node, step.Matter, step.Seen });
        Table.Print(output, ["HOST", "PART", "SEEN"], rows);
        if (report.Works)
        {
            output.WriteLine(report.Unverified is { } gap ? $"no fault was found, but {gap}" : "it works");
        }
    }

    private static void PrintContainers(TextWriter output, TraceReport report, bool isTerminal)
    {
        IEnumerable<string[]> containers = report.Halves.Select(half => Row(half.Network, half.Own, half.Container));
        if (report.Halves is [var only])
        {
            containers = containers.Append(Row(only.Network, only.Peer, null));
        }

        string[] header = ["CONTAINER", "HOST", "ADDRESS", "MAC", "INTERFACE", "MTU", "NAMES"];
        if (isTerminal)
        {
            Table.PrintFitted(output, header, containers, dispensable: ["MAC", "INTERFACE", "MTU"]);
        }
        else
        {
            Table.Print(output, header, containers);
        }

        output.WriteLine();
    }

    /// <param name="container">Null if its host did not answer.</param>
    private static string[] Row(TraceNetwork network, TraceStation endpoint, TraceContainer? container) =>
    [
        $"{endpoint.Name}.{network.Name}",
        endpoint.Node,
        endpoint.Address,
        endpoint.Mac,
        container?.Interface ?? "",
        container is { Mtu: > 0 } ? container.Mtu.ToString(CultureInfo.InvariantCulture) : "",
        string.Join(", ", endpoint.Names),
    ];

    private sealed class Hosts(DaemonClient daemon, CancellationToken cancellation) : ITraceHosts
    {
        public bool IsPrivileged => true;

        public async Task<(T? Answer, string Error)> AskAsync<T>(TraceEnd at, string route, JsonTypeInfo<T> type)
            where T : class
        {
            // A daemon that has not been restarted since the upgrade sends no id.
            string host = Uri.EscapeDataString(at.NodeId.Length > 0 ? at.NodeId : at.Node);
            char separator = route.Contains('?', StringComparison.Ordinal) ? '&' : '?';
            string path = at.IsHere
                ? $"/meshnet/{route}"
                : $"/meshnet/hosts/{host}/{route}{separator}timeout={TraceRun.Timeout.TotalSeconds:0}s";
            try
            {
                return (await daemon.GetAsync(path, type, cancellation), "");
            }
            catch (CliException failure)
            {
                return (null, failure.Message);
            }
        }
    }
}
