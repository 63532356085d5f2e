using System.CommandLine;
using MeshNet.Node.Cli.Daemon;
using MeshNet.Node.Cli.Diagnostics;
using MeshNet.Node.Cli.Hosts;
using MeshNet.Node.Cli.Keys;
using MeshNet.Node.Cli.Manual;
using MeshNet.Node.Cli.Networks;
using MeshNet.Node.Cli.Top;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Cli;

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
            NetworkCommands.Create(context),
            EndpointCommands.Create(context),
            KeyCommands.Create(context),
            EncryptCommand.Create(context),
            AddressSpaceCommand.Create(context),
            DoctorCommand.Create(context),
            TraceCommand.Create(context),
            ConfigCommand.Create(context),
            ImportCommand.Create(),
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

        RootHelp.AddTo(root);
        return root;
    }
}
