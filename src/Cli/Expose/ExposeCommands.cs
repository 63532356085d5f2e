using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Expose;

/// <summary><c>meshnet network expose|unexpose</c>.</summary>
public static class ExposeCommands
{
    private const string Route = "/meshnet/exposures";

    public static Command Expose(CliContext context)
    {
        Argument<string> name = new("name");
        Option<string> address = new("--ip") { Description = "The host's address; default: any" };
        Option<string> allow = new("--allow") { Description = "What containers may send to the host, like the label meshnet.allow" };
        Command command = new("expose", "Give this host an address on a network, and its containers' names") { name, address, allow, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            ExposeRequest request = new(parsed.GetValue(name)!, parsed.GetValue(address) ?? "", parsed.GetValue(allow));
            ExposeResult result = await daemon.PostAsync(Route, request, RequestJson.Default.ExposeRequest, ModelJson.Default.ExposeResult, cancellation);
            context.Show(parsed, result, ModelJson.Default.ExposeResult, output =>
            {
                ExposureRow own = result.Exposure;
                output.WriteLine($"this host is {Table.Both(own.Address, own.IPv6Address)} in network {own.Network}");
                if (result.Resolved)
                {
                    output.WriteLine($"systemd-resolved resolves CONTAINER.{result.Domain}");
                    return;
                }

                output.WriteLine($"systemd-resolved is not running. To resolve CONTAINER.{result.Domain}, add this line to dnsmasq's configuration:");
                output.WriteLine(result.DnsmasqLine);
            });
        }));
        return command;
    }

    public static Command Unexpose(CliContext context)
    {
        Argument<string> name = new("name");
        Command command = new("unexpose", "Withdraw this host's address from a network") { name };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.DeleteAsync($"{Route}/{Uri.EscapeDataString(parsed.GetValue(name)!)}", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }
}
