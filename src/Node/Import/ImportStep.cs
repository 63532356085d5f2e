using System.Text;
using MeshNet.Actors.Docker;
using MeshNet.Node.Docker;

namespace MeshNet.Node.Import;

/// <summary>One thing to do in the local engine, and the command by which anybody could do the same.</summary>
public abstract record ImportStep
{
    public abstract string Command { get; }

    public abstract Task RunAsync(EngineAdapter engine, CancellationToken cancellation);
}

/// <summary>Makes the new network, on all hosts.</summary>
public sealed record CreateStep(EngineNetworkSpec Network) : ImportStep
{
    public override string Command
    {
        get
        {
            StringBuilder words = new($"docker network create -d {EngineNames.Driver} --ipam-driver {EngineNames.Driver}");
            words.Append(Network.Internal ? " --internal" : "");
            words.Append(Network.EnablesIpv6 ? " --ipv6" : "");
            words.Append(Network.Subnet.Length > 0 ? $" --subnet {ShellCommand.Word(Network.Subnet)}" : "");
            words.AppendJoin("", Network.Options.Select(option => $" -o {ShellCommand.Word($"{option.Key}={option.Value}")}"));
            words.AppendJoin("", Network.Labels.Select(label => $" --label {ShellCommand.Word($"{label.Key}={label.Value}")}"));
            return words.Append(' ').Append(ShellCommand.Word(Network.Name)).ToString();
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

/// <summary>Takes a container off the old network.</summary>
public sealed record DisconnectStep(string Network, string Container) : ImportStep
{
    public override string Command => ShellCommand.Of($"docker network disconnect {Network} {Container}");

    public override Task RunAsync(EngineAdapter engine, CancellationToken cancellation) => engine.DisconnectAsync(Network, Container, cancellation);
}
