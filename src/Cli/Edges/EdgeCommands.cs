using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Edges;

/// <summary><c>meshnet edge add|renew|ls|rm</c>.</summary>
public static class EdgeCommands
{
    private const string Route = "/meshnet/edges";

    public static Command Create(CliContext context) =>
        new("edge", "Publish ports through a server that is no member of the mesh")
        {
            Add(context),
            Renew(context),
            List(context),
            Remove(context),
        };

    private static Command Add(CliContext context)
    {
        Argument<string> name = new("name") { Description = "What labels call it, as in meshnet.ingress=443@NAME" };
        Argument<string> address = new("address")
        {
            Description = $"Its IPv4 address or DNS name, with :PORT unless WireGuard uses {EdgeRecord.DefaultPort}",
        };
        Command command = new("add", "Add an edge and print its file for wg-quick") { name, address, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            EdgeRequest request = new(parsed.GetValue(name)!, parsed.GetValue(address)!);
            EdgeFile file = await daemon
                .PostAsync(Route, request, RequestJson.Default.EdgeRequest, ModelJson.Default.EdgeFile, cancellation);
            Print(context, parsed, file, $"""
                Added edge {file.Name}. Its file has the server's private key, and is printed only once.
                On {file.Address}, install wireguard-tools and nftables, copy the file there, and run:
                  sudo install -m 600 {file.Name}.conf /etc/wireguard/ && rm {file.Name}.conf
                  echo net.ipv4.ip_forward=1 | sudo tee /etc/sysctl.d/90-meshnet-edge.conf
                  sudo sysctl -p /etc/sysctl.d/90-meshnet-edge.conf
                  sudo sh -c "cd /etc/wireguard; umask 077; {SaveKey(file.Name)}"
                  sudo systemctl enable --now wg-quick@{file.Name}
                If the server has firewalld, also run:
                  sudo firewall-cmd --permanent --add-port={file.Port}/udp
                  sudo firewall-cmd --permanent --zone=trusted --add-interface={file.Name}
                  sudo firewall-cmd --reload
                In the provider's firewall, open UDP {file.Port} and the ports that you publish.
                Then label a container with meshnet.ingress=443@{file.Name}. IPv6 visitors are not served.
                """);
        }));
        return command;
    }

    private static Command Renew(CliContext context)
    {
        Argument<string> name = new("name");
        Command command = new("renew", "Print a new file after hosts have joined or left") { name, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            EdgeFile file = await daemon.PostAsync(
                "/meshnet/edge-renewals",
                new EdgeRenewal(parsed.GetValue(name)!),
                RequestJson.Default.EdgeRenewal,
                ModelJson.Default.EdgeFile,
                cancellation);
            Print(context, parsed, file, $"""
                The old file works until you replace it. Copy the new one to {file.Address}, and run there:
                  sudo install -m 600 {file.Name}.conf /etc/wireguard/
                  sudo sh -c "cd /etc/wireguard; {AppendKey(file.Name)}"
                  sudo systemctl restart wg-quick@{file.Name}
                """);
        }));
        return command;
    }

    private static Command List(CliContext context)
    {
        Command command = new("ls", "List the edges, and whether this host reaches them") { context.Json };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run((parsed, cancellation) =>
            hosts.ListAsync(context, parsed, "edges", ModelJson.Default.EdgeRowArray, PrintRows, cancellation)));
        return command;
    }

    private static Command Remove(CliContext context)
    {
        Argument<string> name = new("name");
        Command command = new("rm", "End every host's tunnel to an edge") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            string edge = parsed.GetValue(name)!.ToLowerInvariant();
            if (!EdgeRecord.IsName(edge))
            {
                throw new CliException($"'{edge}' is not an edge's name: see 'meshnet edge ls'");
            }

            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.DeleteAsync($"{Route}/{edge}", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }

    private static string SaveKey(string edge) => $"sed -n 's/^PrivateKey = //p' {edge}.conf >{edge}.key";

    private static string AppendKey(string edge) =>
        $@"sed 's/^/\n[Interface]\nPrivateKey = /' {edge}.key >>{edge}.conf";

    private static void Print(CliContext context, ParseResult parsed, EdgeFile file, string steps)
    {
        context.Show(parsed, file, ModelJson.Default.EdgeFile, output =>
            Array.ForEach(file.Text.TrimEnd().Split('\n'), TerminalWriter.Unwrapped(output).WriteLine));
        TextWriter error = parsed.InvocationConfiguration.Error;
        foreach (string line in steps.Split('\n'))
        {
            // A command that is wrapped could not be pasted.
            (line.StartsWith(' ') ? TerminalWriter.Unwrapped(error) : error).WriteLine(line);
        }

        if (!file.MissingHosts.IsEmpty)
        {
            error.WriteLine($"The file lacks {Printable.List(file.MissingHosts)}. It takes up to {EdgeRecord.HostsMax} "
                + "reachable hosts, and 'meshnet status' says when to renew it.");
        }
    }

    private static void PrintRows(TextWriter output, EdgeRow[] rows) => Table.Print(
        output,
        ["NAME", "ADDRESS", "PORTS", "HOSTS", "FROM THIS HOST"],
        rows.Select(row => new[] { row.Name, row.Address, Cell(row.Ports), Cell(row.Hosts), row.Summary() }));

    private static string Cell(ImmutableArray<string> items) => items.IsEmpty ? "-" : string.Join(", ", items);
}
