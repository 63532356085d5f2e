using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Clients;

/// <summary><c>meshnet client add|ls|rm</c>.</summary>
public static class ClientCommands
{
    private const string ExpiryWarning = "meshnet: once this client has expired, a phone resolves no names at all "
        + "until its tunnel is switched off. To avoid that, use --no-dns or delete the DNS line";

    public static Command Create(CliContext context, Func<ClientKeys> makeKeys) =>
        new("client", "Let laptops and phones reach containers over WireGuard")
        {
            Add(context, makeKeys),
            List(context),
            Remove(context),
        };

    private static Command Add(CliContext context, Func<ClientKeys> makeKeys)
    {
        Argument<string> name = new("name");
        Option<string[]> networks = new("--network") { Description = "A network that it may reach; repeatable", Required = true };
        Option<string[]> to = new("--to")
        {
            Description = "Limit it to a service and its ports, such as 'photos tcp/80,443'; repeatable",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<string> publicKey = new("--public-key") { Description = "A key made on the device; default: print a new private key" };
        Option<string> ttl = new("--ttl")
        {
            Description = "Remove it after this time, such as 8h or 30d. A phone then loses all DNS: see --no-dns",
        };
        Option<bool> noDns = new("--no-dns")
        {
            Description = "The device keeps its own DNS servers, and reaches containers only by address",
        };
        Option<string> endpoint = new("--endpoint") { Description = "Where it reaches this host, as HOST[:PORT] or an edge's name; default behind NAT: an edge" };
        Option<bool> qr = new("--qr") { Description = "Also print a QR code, on standard error" };
        Command command = new("add", "Add a client to this host and print its configuration")
        {
            name, networks, to, publicKey, ttl, noDns, endpoint, qr, context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            ClientKeys? secret = parsed.GetValue(publicKey) is null ? makeKeys() : null;
            if (secret is null && parsed.GetValue(qr))
            {
                throw new CliException("the apps import a QR code only with the private key in it: leave out --qr or --public-key");
            }

            ClientRequest request = new(
                parsed.GetValue(name)!,
                [.. parsed.GetValue(networks)!.SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))],
                parsed.GetValue(publicKey) ?? secret!.Public,
                parsed.GetValue(ttl) is { } text ? (int)DurationOption.Parse(ttl.Name, text).TotalSeconds : 0,
                parsed.GetValue(endpoint) ?? "",
                parsed.GetValue(to) is [_, ..] services ? string.Join(", ", services) : null);
            using DaemonClient daemon = context.Connect(parsed);
            ClientConfiguration added = await daemon.PostAsync(
                ClientPaths.Local,
                request,
                RequestJson.Default.ClientRequest,
                ModelJson.Default.ClientConfiguration,
                cancellation);
            if (parsed.GetValue(noDns))
            {
                added = added with { Dns = [], SearchDomains = [] };
            }

            added = added with { Text = ClientText.File(added, secret?.Private) };
            context.Show(parsed, added, ModelJson.Default.ClientConfiguration, output =>
                Array.ForEach(added.Text.TrimEnd().Split('\n'), TerminalWriter.Unwrapped(output).WriteLine));
            if (parsed.GetValue(qr))
            {
                TerminalQrCode.Print(TerminalWriter.Unfiltered(parsed.InvocationConfiguration.Error), added.Text);
            }

            PrintAdvice(parsed.InvocationConfiguration.Error, request, added);
        }));
        return command;
    }

    private static void PrintAdvice(TextWriter error, ClientRequest request, ClientConfiguration added)
    {
        error.WriteLine(added.Reach);
        if (added.Edge is { } edge)
        {
            string lan = request.Endpoint.Length == 0 ? " For a device that stays on the LAN, use --endpoint." : "";
            error.WriteLine($"{added.Name} connects through edge {edge}: open UDP {added.Endpoint.Split(':')[^1]} in "
                + $"the firewall of that server's provider.{lan}");
        }
        else if (request.Endpoint.Length > 0 && request.Endpoint.IndexOfAny(['.', ':']) < 0)
        {
            error.WriteLine($"{request.Endpoint} is not an edge's name, so the device must find it in its own DNS.");
        }

        if (request.TtlSeconds > 0 && !added.Dns.IsEmpty)
        {
            error.WriteLine(ExpiryWarning);
        }
    }

    private static Command List(CliContext context)
    {
        Command command = new("ls", "List the clients of all hosts") { context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ClientRow[] clients = await daemon
                .GetAsync(ClientPaths.MeshWide, ModelJson.Default.ClientRowArray, cancellation);
            context.Show(parsed, clients, ModelJson.Default.ClientRowArray, output =>
                Table.Print(output, ["NAME", "HOST", "NETWORKS", "ADDRESSES", "HANDSHAKE", "RECEIVED", "SENT", "EXPIRES"], clients.Select(Cells)));
        }));
        return command;
    }

    private static Command Remove(CliContext context)
    {
        Argument<string> name = new("name");
        Command command = new("rm", "End the access of a client of any host") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            string client = parsed.GetValue(name)!.Trim();
            if (client.Trim('.').Length == 0)
            {
                throw new CliException($"'{client}' is not a client's name: see 'meshnet client ls'");
            }

            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon
                .DeleteAsync($"{ClientPaths.Local}/{Uri.EscapeDataString(client)}", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }

    private static string[] Cells(ClientRow client) =>
    [
        client.Name,
        client.Node,
        string.Join(", ", client.Networks) + (client.To is null ? "" : $" (only {client.To})"),
        string.Join(", ", client.Addresses),
        client.Traffic is null ? "unknown" : client.Traffic.LastHandshake is { } last ? $"{Durations.Format(DateTime.UtcNow - last)} ago" : "never",
        ByteSize.Text(client.Traffic?.ReceivedBytes),
        ByteSize.Text(client.Traffic?.SentBytes),
        client.Expires is { } end ? $"in {Durations.Format(end - DateTime.UtcNow)}" : "never",
    ];
}

/// <summary>A client's key pair in base64. The daemon never sees the private key.</summary>
public sealed record ClientKeys(string Private, string Public);
