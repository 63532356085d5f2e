using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Policy;

/// <summary><c>meshnet policy suggest</c>: the labels for watched services, as Compose YAML.</summary>
public static class SuggestCommand
{
    private const string Summary = "Print the labels that permit what containers with meshnet.watch=true were seen "
        + "to do, as Compose YAML; exit code 1 if a host's records are missing";

    public static Command Create(CliContext context)
    {
        Option<string> network = new("--network") { Description = "Only the services on this network" };
        Command command = new("suggest", Summary) { network, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ConnectionReport report = await daemon
                .GetAsync("/meshnet/survey/connections", ModelJson.Default.ConnectionReport, cancellation)
                .ConfigureAwait(false);
            string? only = parsed.GetValue(network);
            SuggestedLabels[] services = LabelSuggestion.Of(
                report.Containers.Where(one => only is null || one.Networks.Split(',').Contains(only)));
            context.Show(parsed, services, ModelJson.Sentences.SuggestedLabelsArray, output => Print(output, services));
            if (!report.SilentHosts.IsEmpty)
            {
                throw new CliException($"the records of {Printable.List(report.SilentHosts)} are missing, so these "
                    + "labels may allow too little: each host must be up, with MeshNet 0.5.0 or later");
            }

            if (services.Length == 0)
            {
                throw new CliException($"no container{(only is null ? "" : $" on network {only}")} is watched: "
                    + "give each service the label meshnet.watch=true, and use the application");
            }
        }));
        return command;
    }

    /// <summary>A YAML mapping takes a key once, so a second service of the same name begins a new document.</summary>
    public static void Print(TextWriter writer, SuggestedLabels[] services)
    {
        TextWriter output = TerminalWriter.Unwrapped(writer);
        ILookup<int, SuggestedLabels> documents = services.GroupBy(one => one.Service)
            .SelectMany(same => same.Index())
            .ToLookup(one => one.Index, one => one.Item);
        foreach (IGrouping<int, SuggestedLabels> document in documents)
        {
            if (document.Key > 0)
            {
                output.WriteLine("---");
            }

            output.WriteLine("services:");
            foreach (SuggestedLabels service in document)
            {
                // No Compose file has such a service.
                string margin = service.Service == LabelSuggestion.Unnamed ? "# " : "  ";
                output.WriteLine($"{margin}{Quote(service.Service)}:  # on {service.Networks}");
                foreach (string note in service.Notes)
                {
                    output.WriteLine($"{margin}  # {note}");
                }

                output.WriteLine($"{margin}  labels:");
                output.WriteLine($"{margin}    meshnet.allow: {Quote(service.Allow)}");
                output.WriteLine($"{margin}    {EgressList.Label}: {Quote(service.Egress)}");
            }
        }
    }

    /// <summary>Compose would replace what follows a single dollar sign.</summary>
    private static string Quote(string text) =>
        $"'{text.Replace("'", "''", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal)}'";
}
