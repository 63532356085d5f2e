using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Bridges;

/// <summary><c>meshnet bridge export|withdraw|ls</c>: makes host-local bridges, such as docker0, reachable from all hosts.</summary>
public static class BridgeCommands
{
    public static Command Create(CliContext context) => new("bridge", "Route between the hosts' own bridges, such as docker0")
    {
        Export(context),
        Withdraw(context),
        List(context),
    };

    private static Command Export(CliContext context)
    {
        Argument<string> name = new("name") { Description = "A bridge of this host: docker0, or the interface of another Docker network" };
        Command command = new("export", "Let the other hosts, and their exported bridges, reach the containers of a bridge of this host") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync(
                "/meshnet/bridges", new BridgeRequest(parsed.GetValue(name)!), RequestJson.Default.BridgeRequest, cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }

    private static Command Withdraw(CliContext context)
    {
        Argument<string> name = new("name") { Description = "A bridge that this host exports" };
        Command command = new("withdraw", "Stop exporting a bridge") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.DeleteAsync($"/meshnet/bridges/{Uri.EscapeDataString(parsed.GetValue(name)!)}", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }

    private static Command List(CliContext context)
    {
        Command command = new("ls", "List the exported bridges of all hosts, and whether this host reaches them") { context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            BridgeRow[] rows = await daemon.GetAsync("/meshnet/bridges", ModelJson.Default.BridgeRowArray, cancellation);
            context.Show(parsed, rows, ModelJson.Default.BridgeRowArray, output => Table.Print(
                output,
                ["BRIDGE", "HOST", "SUBNET", "FROM THIS HOST"],
                rows.Select(row => new[] { row.Name, row.Host, row.Subnet, row.Error.Length > 0 ? row.Error : "works" })));
        }));
        return command;
    }
}
