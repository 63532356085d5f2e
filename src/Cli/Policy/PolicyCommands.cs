using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Protocol.Policy;

namespace MeshNet.Cli.Policy;

/// <summary><c>meshnet policy</c>: containers' allow rules, denied packets, and why a connection is allowed or denied.</summary>
public static class PolicyCommands
{
    public static Command Create(CliContext context) => new("policy", "Show containers' network policies and the packets that they denied")
    {
        Listing(context),
        Explaining(context),
        SuggestCommand.Create(context),
    };

    private static Command Listing(CliContext context)
    {
        Command command = new("ls", "List this host's containers that have a policy, and the packets denied in the last hour") { context.Json };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run((parsed, cancellation) =>
            hosts.ListAsync(context, parsed, "policy", ModelJson.Default.PolicyRowArray, Print, cancellation)));
        return command;
    }

    private static Command Explaining(CliContext context)
    {
        Argument<string> from = new("FROM")
        {
            Description = "A container by name, NAME.NETWORK, address or id, on any host; "
                + "or an outside client's address",
        };
        Argument<string> to = new("TO") { Description = "Another container on its network, an outside address or a domain name" };
        Argument<string?> port = new("PORT")
        {
            Description = "The destination port, such as 5432 or 53/udp. It may also follow TO, as in db:5432",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Command command = new("explain", "Say whether one container may connect to another, and why; exit code 1 if not") { from, to, port, context.Json };
        command.Validators.Add(result =>
        {
            bool hasPort = result.GetValue(port) is not null;
            if (result.GetResult(to)?.Tokens is [{ Value: string text }] && hasPort == (Split(text).Port is not null))
            {
                result.AddError("name the port once, as in 'db 5432' or 'db:5432'");
            }
        });
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            (string name, string? suffix) = Split(parsed.GetRequiredValue(to));
            string pair = $"{Uri.EscapeDataString(parsed.GetRequiredValue(from))}/{Uri.EscapeDataString(name)}";
            string path = $"/meshnet/policy/{pair}?port={Uri.EscapeDataString(suffix ?? parsed.GetValue(port)!)}";
            PolicyAnswer answer = await daemon.GetAsync(path, ModelJson.Default.PolicyAnswer, cancellation);
            string verdict = $"{answer.From} {(answer.Allowed ? "may" : "may not")} connect to {answer.To} on {answer.Port}: {answer.Reason}";
            context.Show(parsed, answer, ModelJson.Sentences.PolicyAnswer, output =>
            {
                if (answer.Allowed)
                {
                    output.WriteLine(verdict);
                }
            });
            if (!answer.Allowed)
            {
                throw new CliException(verdict);
            }
        }));
        return command;
    }

    /// <summary>An IPv6 address needs brackets before a port.</summary>
    private static (string Name, string? Port) Split(string text) =>
        text.Split(text.StartsWith('[') ? "]:" : ":") is [{ Length: > 0 } name, string port]
            ? (name.TrimStart('['), port)
            : (text, null);

    private static void Print(TextWriter output, PolicyRow[] rows)
    {
        PolicyRow[] inbound = [.. rows.Where(row => row.LetsOut is null)];
        PolicyRow[] outbound = [.. rows.Where(row => row.LetsOut is not null)];
        if (inbound.Length > 0 || outbound.Length == 0)
        {
            PrintTable(output, "ALLOWS", inbound);
        }

        string[][] ways =
        [
            .. inbound.SelectMany(row => row.Outside.Select(way => (row.Container, way)))
                .Distinct()
                .Select(one => new[] { one.Container, one.way.Way, one.way.Allows }),
        ];
        if (ways.Length > 0)
        {
            output.WriteLine();
            Table.Print(output, ["CONTAINER", "OPEN TO THE OUTSIDE AT", "FOR"], ways);
        }

        if (outbound.Length > 0)
        {
            if (inbound.Length > 0)
            {
                output.WriteLine();
            }

            PrintTable(output, "MAY CONNECT TO", outbound);
        }

        if (rows.Any(row => row.DryRun))
        {
            output.WriteLine("This is a dry run (meshnet.driver.policy): denied packets are counted but not dropped.");
        }
    }

    private static void PrintTable(TextWriter output, string rules, PolicyRow[] rows) => Table.Print(
        output,
        ["NETWORK", "CONTAINER", rules, "DENIED IN THE LAST HOUR"],
        rows.Select(row => new[]
        {
            row.IsExit ? "(exit host)" : row.Network,
            row.IsExit ? $"any on {row.Container}" : row.Container,
            row.Invalid ? $"{RulesOf(row)} (invalid label: see 'meshnet status')" : RulesOf(row),
            string.Join(", ", row.Refused.Select(Describe)),
        }));

    private static string RulesOf(PolicyRow row) => row switch
    {
        { Ended: true } => "(ended)",
        { LetsOut: { } list } => list,
        { LetsIn.IsEmpty: true } => "nothing",
        _ => string.Join(", ", row.LetsIn),
    };

    private static string Describe(RefusedRow one) => one switch
    {
        { To: null } => $"{one.What} from {one.From} ({one.Packets})",
        { What: ConnectionRecord.Lookup } => $"lookup of {one.To} ({one.Packets})",
        { Dropped: true } => $"{one.What} to {one.To} ({one.Packets}, by this host's firewall or routes)",
        { Name: null } => $"{one.What} to {one.To} ({one.Packets})",
        _ => $"{one.What} to {one.To} [{one.Name}] ({one.Packets})",
    };
}
