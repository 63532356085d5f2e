using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Networks;

/// <summary><c>meshnet address-space [NETWORK]</c>: which host owns which block.</summary>
public static class AddressSpaceCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string> network = new("network") { Arity = ArgumentArity.ZeroOrOne, DefaultValueFactory = _ => "" };
        Command command = new("address-space", "Show which host owns which addresses of a network, or of the automatic pool") { network, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            string path = $"/meshnet/address-space?network={Uri.EscapeDataString(parsed.GetValue(network)!)}";
            BlockRow[] blocks = await daemon.GetAsync(path, ModelJson.Default.BlockRowArray, cancellation);
            context.Show(parsed, blocks, ModelJson.Default.BlockRowArray, output => Table.Print(
                output,
                ["BLOCK", "HOST", "ADDRESSES", "USED", "RELEASED", "VERSION", "RESERVED"],
                blocks.Select(block => new[]
                {
                    block.Block,
                    block.Node,
                    block.Addresses.ToString(CultureInfo.InvariantCulture),
                    block.Used.ToString(CultureInfo.InvariantCulture),
                    block.RecentlyReleased.ToString(CultureInfo.InvariantCulture),
                    block.Version.ToString(CultureInfo.InvariantCulture),
                    string.Join(", ", block.Reserved),
                })));
        }));
        return command;
    }
}
