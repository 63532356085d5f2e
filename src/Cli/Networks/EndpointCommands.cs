using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Networks;

/// <summary><c>meshnet endpoint ls</c>.</summary>
public static class EndpointCommands
{
    public static Command Create(CliContext context)
    {
        Command list = new("ls", "List the containers on the mesh's networks, on all hosts") { context.Json };
        list.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            EndpointRow[] endpoints = await daemon.GetAsync("/meshnet/endpoints", ModelJson.Default.EndpointRowArray, cancellation);
            context.Show(parsed, endpoints, ModelJson.Default.EndpointRowArray, output =>
            {
                string[] header = ["NETWORK", "NAME", "ADDRESS", "MAC", "HOST", "CONTAINER", "HEALTH"];
                if (context.IsTerminal(output))
                {
                    Table.PrintFitted(output, header, endpoints.Select(Cells), dispensable: ["MAC", "CONTAINER"]);
                }
                else
                {
                    Table.Print(output, header, endpoints.Select(Cells));
                }
            });
        }));
        return new Command("endpoint", "Show the containers on the mesh's networks") { list };
    }

    private static string[] Cells(EndpointRow endpoint) =>
    [
        endpoint.Network,
        endpoint.Name,
        Table.Both(endpoint.Address, endpoint.IPv6Address),
        endpoint.Mac,
        endpoint.Node,
        endpoint.Container.Length > 12 ? endpoint.Container[..12] : endpoint.Container,
        endpoint.NodeDead ? $"{endpoint.Health} (host dead)" : endpoint.Health,
    ];
}
