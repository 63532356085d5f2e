using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Networks;

/// <summary><c>meshnet network apply</c>. It only creates: a network cannot be changed, and removing one is left to the operator.</summary>
internal static class NetworkApplyCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string> file = new("file") { Description = "JSON as 'network ls --json' prints it, where only Name is required; '-' for standard input" };
        Command command = new("apply", "Create the missing networks of a file; fails if an existing one differs") { file };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            string path = parsed.GetValue(file)!;

            // On another thread, so that Ctrl-C ends the command while its input blocks.
            NetworkSpec[] wanted = await Task.Run(() => Read(path), cancellation).WaitAsync(cancellation);
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter output = parsed.InvocationConfiguration.Output;
            await ApplyAsync(daemon, wanted, output, context.IsTerminal(output), cancellation);
        }));
        return command;
    }

    /// <summary>Creates a network unless it exists. Another host may create it at the same moment, so a refusal counts only if it is still missing.</summary>
    public static async Task<(NetworkRow Network, bool IsNew)> EnsureAsync(DaemonClient daemon, NetworkRequest request, NetworkRow[] known, CancellationToken cancellation)
    {
        if (NetworkFile.Find(known, request.Name) is { } existing)
        {
            return (existing, false);
        }

        CliException failure = new($"network {request.Name} was removed as soon as it was created: see 'meshnet events --since 1m'");
        string id = "";
        try
        {
            id = (await daemon.PostAsync("/meshnet/networks", request, RequestJson.Default.NetworkRequest, cancellation)).Message;
        }
        catch (CliException refused)
        {
            failure = refused;
        }

        return NetworkFile.Find(await ListAsync(daemon, cancellation), request.Name) is { } network ? (network, network.Id == id) : throw failure;
    }

    public static Task<NetworkRow[]> ListAsync(DaemonClient daemon, CancellationToken cancellation) =>
        daemon.GetAsync("/meshnet/networks", ModelJson.Default.NetworkRowArray, cancellation);

    private static async Task ApplyAsync(DaemonClient daemon, NetworkSpec[] wanted, TextWriter output, bool isTerminal, CancellationToken cancellation)
    {
        NetworkRow[] known = await ListAsync(daemon, cancellation);
        List<(string Name, string Reason)> wrong = [];

        // Given subnets first, or an automatic one could take their place.
        foreach (NetworkSpec network in wanted.OrderBy(network => string.IsNullOrEmpty(network.Subnet)))
        {
            try
            {
                (NetworkRow actual, bool isNew) = await EnsureAsync(daemon, NetworkFile.Request(network), known, cancellation);
                string differences = string.Join("; ", NetworkFile.Differences(network, actual));
                if (differences.Length == 0)
                {
                    output.WriteLine($"{network.Name}: {(isNew ? "created" : "unchanged")}");
                }
                else
                {
                    wrong.Add((network.Name, $"{(isNew ? "created, but " : "")}differs: {differences}"));
                }
            }
            catch (CliException refused)
            {
                wrong.Add((network.Name, $"failed: {refused.Message}"));
            }
        }

        NetworkRow[] others = [.. known.Where(row => row.State == "open" && !wanted.Any(network => network.Name.Equals(row.Name, StringComparison.OrdinalIgnoreCase)))];
        if (isTerminal && others.Length > 1)
        {
            output.WriteLine($"{others.Length} other networks: not in the file, kept");
        }
        else
        {
            Array.ForEach(others, other => output.WriteLine($"{other.Name}: not in the file, kept"));
        }

        wrong.ForEach(network => output.WriteLine($"{network.Name}: {network.Reason}"));
        if (wrong.Count > 0)
        {
            string advice = wrong.TrueForAll(network => network.Reason.StartsWith("failed:", StringComparison.Ordinal)) ? "" : ". To change a network that exists, remove it first";
            throw new CliException($"not as in the file: {string.Join(", ", wrong.Select(network => network.Name))}. The lines above say why{advice}");
        }
    }

    private static NetworkSpec[] Read(string path)
    {
        string source = path == "-" ? "standard input" : path;
        try
        {
            string text = path == "-" ? TextFile.Read(Console.OpenStandardInput(), NetworkFile.CharactersMax) : TextFile.Read(path, NetworkFile.CharactersMax);
            return NetworkFile.Parse(text, source);
        }
        catch (FormatException unreadable)
        {
            throw new CliException($"{source}: {unreadable.Message}");
        }
    }
}
