using System.Text;
using MeshNet.Docker.Engine;

namespace MeshNet.Docker.Import;

/// <summary>One operation on the local engine, and the equivalent shell command.</summary>
public closed record ImportStep
{
    public abstract string Command { get; }

    public abstract Task RunAsync(EngineAdapter engine, CancellationToken cancellation);
}

/// <summary>Creates the new network on all hosts.</summary>
public sealed record CreateStep(EngineNetworkSpec Network) : ImportStep
{
    public override string Command
    {
        get
        {
            StringBuilder command = new($"docker network create -d {EngineNames.Driver} --ipam-driver {EngineNames.Driver}");
            command.Append(Network.Internal ? " --internal" : "");
            command.Append(Network.EnablesIpv6 ? " --ipv6" : "");
            command.Append(Network.Subnet.Length > 0 ? $" --subnet {ShellCommand.Word(Network.Subnet)}" : "");
            command.AppendJoin("", Network.Options.Select(option => $" -o {ShellCommand.Word($"{option.Key}={option.Value}")}"));
            command.AppendJoin("", Network.Labels.Select(label => $" --label {ShellCommand.Word($"{label.Key}={label.Value}")}"));
            return command.Append(' ').Append(ShellCommand.Word(Network.Name)).ToString();
        }
    }

    public override Task RunAsync(EngineAdapter engine, CancellationToken cancellation) => engine.CreateNetworkAsync(Network, cancellation);
}

/// <summary>Connects a container to the new network. It keeps the old one.</summary>
public sealed record ConnectStep(string Network, string Container, ImmutableArray<string> Aliases) : ImportStep
{
    public override string Command =>
        ShellCommand.Of($"docker network connect {Aliases.SelectMany(alias => new[] { "--alias", alias }).Append(Network)} {Container}");

    public override Task RunAsync(EngineAdapter engine, CancellationToken cancellation) =>
        engine.ConnectAsync(Network, Container, Aliases, cancellation);
}

/// <summary>Disconnects a container from the old network.</summary>
public sealed record DisconnectStep(string Network, string Container) : ImportStep
{
    public override string Command => ShellCommand.Of($"docker network disconnect {Network} {Container}");

    public override Task RunAsync(EngineAdapter engine, CancellationToken cancellation) => engine.DisconnectAsync(Network, Container, cancellation);
}
