using System.CommandLine;
using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Networks;

/// <summary><c>meshnet network ls|inspect|create|apply|rm|expose|unexpose</c>.</summary>
public static class NetworkCommands
{
    public static Command Create(CliContext context) => new("network", "Manage the networks of the mesh")
    {
        List(context),
        Inspect(context),
        Make(context),
        NetworkApplyCommand.Create(context),
        Remove(context),
    };

    private static Command List(CliContext context)
    {
        Option<bool> all = new("--all") { Description = "Also show the VXLAN network numbers (VNI), as in a pipe" };
        Command command = new("ls", "List the networks") { context.Json, all };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            NetworkRow[] networks = await daemon.GetAsync("/meshnet/networks", ModelJson.Default.NetworkRowArray, cancellation);
            bool isBrief = context.IsTerminal(parsed.InvocationConfiguration.Output) && !parsed.GetValue(all);
            context.Show(parsed, networks, ModelJson.Default.NetworkRowArray, output => Table.Print(
                output,
                ["ID", "NAME", "SUBNET", "VNI", "ENDPOINTS", "STATE", "CREATED ON"],
                networks.Select(network => new[]
                {
                    network.Id[..12],
                    network.Name,
                    Table.Both(string.Join(", ", network.FurtherSubnets.Prepend(network.Subnet)), network.IPv6Subnet),
                    network.Vni.ToString(CultureInfo.InvariantCulture),
                    network.Endpoints.ToString(CultureInfo.InvariantCulture),
                    network.Internal ? network.State + ", internal" : network.State,
                    network.CreatedOn,
                }),
                hidden: isBrief ? "VNI" : null));
        }));
        return command;
    }

    private static Command Inspect(CliContext context)
    {
        Argument<string> name = new("name");
        Command command = new("inspect", "Print a network in Docker's own JSON, with the containers of all hosts") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            string path = $"/meshnet/networks/{Uri.EscapeDataString(parsed.GetValue(name)!)}";
            NetworkInspection[] found = await daemon.GetAsync(path, ModelJson.Default.NetworkInspectionArray, cancellation);
            TerminalWriter.Unfiltered(parsed.InvocationConfiguration.Output).WriteLine(JsonSerializer.Serialize(found, ModelJson.Default.NetworkInspectionArray));
        }));
        return command;
    }

    private static Command Make(CliContext context)
    {
        Argument<string> name = new("name");
        Option<string[]> subnets = new("--subnet")
        {
            Description = "In CIDR notation; several IPv4 subnets and one IPv6 subnet are allowed; default: automatic",
            AllowMultipleArgumentsPerToken = false,
        };
        Option<string> range = new("--ip-range") { Description = "The part of an IPv4 subnet that containers get addresses from", DefaultValueFactory = _ => "" };
        Option<string[]> auxiliary = new("--aux-address")
        {
            Description = "name=address, an IPv4 address that no container gets, repeatable",
            AllowMultipleArgumentsPerToken = false,
        };
        Option<bool> ipv6 = new("--ipv6") { Description = "Containers get IPv6 addresses as well" };
        Option<bool> ipv4 = new("--ipv4") { Description = "With --ipv4=false they get only IPv6 addresses", DefaultValueFactory = _ => true };
        Option<bool> isInternal = new("--internal") { Description = "Containers cannot reach the outside" };
        Option<string[]> labels = new("--label") { Description = "key=value, repeatable", AllowMultipleArgumentsPerToken = false };
        Option<string[]> options = new("--opt", "-o") { Description = "key=value, repeatable", AllowMultipleArgumentsPerToken = false };
        Option<bool> ifNotExists = new("--if-not-exists") { Description = "If a network has this name, change nothing and print its id" };
        Command command = new("create", "Create a network on all hosts") { name, subnets, range, auxiliary, ipv6, ipv4, isInternal, labels, options, ifNotExists };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ILookup<bool, string> given = (parsed.GetValue(subnets) ?? []).ToLookup(text => text.Contains(':', StringComparison.Ordinal));
            if (given[true].Skip(1).Any())
            {
                throw new CliException($"a network can have only one IPv6 subnet, not {string.Join(" and ", given[true])}: leave one out");
            }

            NetworkRequest request = new(
                parsed.GetValue(name)!,
                given[false].FirstOrDefault(""),
                parsed.GetValue(isInternal),
                Pairs(parsed.GetValue(labels)),
                Pairs(parsed.GetValue(options)),
                parsed.GetValue(ipv6),
                given[true].FirstOrDefault(""),
                parsed.GetValue(ipv4),
                parsed.GetValue(range)!,
                Pairs(parsed.GetValue(auxiliary)))
            {
                FurtherSubnets = [.. given[false].Skip(1)],
            };
            parsed.InvocationConfiguration.Output.WriteLine(parsed.GetValue(ifNotExists)
                ? await EnsureAsync(daemon, request, parsed.InvocationConfiguration.Error, cancellation)
                : (await daemon.PostAsync("/meshnet/networks", request, RequestJson.Default.NetworkRequest, cancellation)).Message);
        }));
        return command;
    }

    /// <returns>The network's id.</returns>
    private static async Task<string> EnsureAsync(DaemonClient daemon, NetworkRequest request, TextWriter error, CancellationToken cancellation)
    {
        NetworkRow[] known = await NetworkApplyCommand.ListAsync(daemon, cancellation);
        (NetworkRow network, bool isNew) = await NetworkApplyCommand.EnsureAsync(daemon, request, known, cancellation);
        if (!isNew && string.Join("; ", NetworkFile.Differences(NetworkFile.Spec(request), network)) is { Length: > 0 } differences)
        {
            await error.WriteLineAsync(
                $"meshnet: network {network.Name} exists and was not changed, but differs: {differences}",
                cancellation);
        }

        return network.Id;
    }

    /// <summary>Names the clients that were on a removed network.</summary>
    private static void PrintLosses(TextWriter error, RemovedNetwork network)
    {
        foreach (string client in network.DetachedClients)
        {
            error.WriteLine($"meshnet: client {client} loses network {network.Message}, and keeps its other networks");
        }

        foreach (string client in network.RemovedClients)
        {
            error.WriteLine($"meshnet: client {client} is removed, because {network.Message} was its only network");
        }
    }

    private static Command Remove(CliContext context)
    {
        Argument<string> name = new("name");
        Command command = new("rm", "Remove a network from all hosts; refused while it is in use") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            string path = $"/meshnet/networks/{Uri.EscapeDataString(parsed.GetValue(name)!)}";
            RemovedNetwork removed = await daemon.DeleteAsync(path, ModelJson.Default.RemovedNetwork, cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(removed.Message);
            PrintLosses(parsed.InvocationConfiguration.Error, removed);
        }));
        return command;
    }

    /// <summary>Parses repeated <c>key=value</c> flags.</summary>
    public static ImmutableSortedDictionary<string, string> Pairs(string[]? texts)
    {
        ImmutableSortedDictionary<string, string>.Builder pairs = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (string text in texts ?? [])
        {
            int equals = text.IndexOf('=', StringComparison.Ordinal);
            pairs[equals < 0 ? text : text[..equals]] = equals < 0 ? "" : text[(equals + 1)..];
        }

        return pairs.ToImmutable();
    }
}
