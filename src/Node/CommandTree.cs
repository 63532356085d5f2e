using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Cli.Diagnostics;
using MeshNet.Cli.Hosts;
using MeshNet.Cli.Keys;
using MeshNet.Cli.Manual;
using MeshNet.Cli.Networks;
using MeshNet.Cli.Top;
using MeshNet.Features;
using MeshNet.Node.Commands;
using MeshNet.Node.Wiring;

namespace MeshNet.Node;

/// <summary>Every command below <c>meshnet</c>. The only file that knows the whole tree.</summary>
public static class CommandTree
{
    public static RootCommand Create() => Create(new());

    internal static RootCommand Create(CliContext context)
    {
        Command node = NodeCommand.Create(context);
        node.Add(NodeListCommand.Create(context));
        node.Add(NodeRemoveCommand.Create(context));
        node.Add(FallbackCommand.Create());
        RootCommand root = new("MeshNet: one overlay network for many Docker hosts, without etcd, Consul or Swarm")
        {
            node,
            StatusCommand.Create(context),
            EventsCommand.Create(context),
            TopCommand.Create(context),
            PageCommand.Create(context),
            NetworkCommands.Create(context),
            EndpointCommands.Create(context),
            KeyCommands.Create(context),
            EncryptCommand.Create(context),
            AddressSpaceCommand.Create(context),
            DoctorCommand.Create(context),
            TraceCommand.Create(context),
            ConfigCommand.Create(context),
            ImportCommand.Create(context),
            LogLevelCommand.Create(context),
            ResetCommand.Create(),
            ConfirmMachineCommand.Create(),
            ManualCommand.Create(),
        };
        root.Add(context.Socket);
        foreach (Command command in MeshCommands.Create(context))
        {
            root.Add(command);
        }

        foreach (Feature feature in FeatureList.All)
        {
            feature.Commands?.Invoke(root, context);
        }

        UsageErrors.AddAliases(root);
        RootHelp.AddTo(root);
        return root;
    }
}
