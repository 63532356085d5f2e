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
        Option<string> project = new("--project", "-p") { Description = "Only the services of this Compose project" };
        Command command = new("suggest", Summary) { project, network, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ConnectionReport report = await daemon
                .GetAsync("/meshnet/survey/connections", ModelJson.Default.ConnectionReport, cancellation);
            IEnumerable<ContainerAccess> containers = report.Containers;
            string scope = "";
            if (parsed.GetValue(project) is { } name)
            {
                containers = containers.Where(one => name.Equals(one.Project, StringComparison.OrdinalIgnoreCase));
                scope += $" of project {name}";
            }

            if (parsed.GetValue(network) is { } only)
            {
                containers = containers.Where(one => one.Networks.Split(',').Contains(only));
                scope += $" on network {only}";
            }

            SuggestedLabels[] services = LabelSuggestion.Of(containers);
            context.Show(parsed, services, ModelJson.Sentences.SuggestedLabelsArray, output => Print(output, services));
            if (!report.SilentHosts.IsEmpty)
            {
                throw new CliException($"the records of {Printable.List(report.SilentHosts)} are missing, so these "
                    + "labels may allow too little: each host must be up");
            }

            if (services.Length == 0)
            {
                throw new CliException($"no container{scope} is watched: "
                    + "give each service the label meshnet.watch=true, and use the application");
            }
        }));
        return command;
    }

    /// <summary>Each project has a YAML document. So has a second service of one name, as keys cannot repeat.</summary>
    public static void Print(TextWriter writer, SuggestedLabels[] services)
    {
        TextWriter output = TerminalWriter.Unwrapped(writer);
        ILookup<(string Project, int), SuggestedLabels> documents = services.GroupBy(one => (one.Project, one.Service))
            .SelectMany(same => same.Index())
            .ToLookup(one => (one.Item.Project, one.Index), one => one.Item);
        foreach ((int index, IGrouping<(string Project, int), SuggestedLabels> document) in documents.Index())
        {
            if (index > 0)
            {
                output.WriteLine("---");
            }

            if (documents.Count > 1 && document.Key.Project.Length > 0)
            {
                output.WriteLine(ShellCommand.Of($"# meshnet policy suggest --project {document.Key.Project}"));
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
