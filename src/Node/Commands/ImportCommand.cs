using System.CommandLine;
using Docker.DotNet;
using MeshNet.Actors.Docker;
using MeshNet.Cli;
using MeshNet.Cli.Networks;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Docker.Import;
using MeshNet.Docker.Import.Bridges;

namespace MeshNet.Node.Commands;

/// <summary>
/// <c>meshnet import</c>: moves this host's containers from a bridge or another overlay to a mesh network.
/// </summary>
public sealed class ImportCommand
{
    private const string Bridge = "bridge";

    private readonly Argument<string?> _network = new("network")
    {
        Description = "The old network; with --from bridge, leave it out to see the plans for all",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string> _from = new("--from")
    {
        Description =
            "The kind of the old network: bridge, swarm, kv (key-value store), or mesh to rename a mesh network",
        Required = true,
    };

    private readonly Option<string?> _name = new("--as")
    {
        Description = "Not for a bridge: the new network's name; default: the old name plus -mesh, or with --from mesh "
            + "the old name without it",
    };

    private readonly Option<string> _subnet = new("--subnet")
    {
        Description = "The new network's subnet; default: a bridge's own if that is safe, else an automatic one",
        DefaultValueFactory = _ => "",
    };

    private readonly Option<string[]> _options = new("--opt", "-o")
    {
        Description = "For a bridge: an option of the new network as key=value, repeatable",
    };

    private readonly Option<bool> _apply =
        new("--apply") { Description = "Carry out the plan instead of only printing it" };

    private readonly Option<bool> _undo = new("--undo")
    {
        Description = "For a bridge: make the network a bridge again on this host",
    };

    private readonly Option<bool> _external = new("--external")
    {
        Description = "For a bridge that Compose has created: convert it, because all files declare it external by now",
    };

    private readonly Option<bool> _disconnect = new("--disconnect")
    {
        Description =
            "Not for a bridge: take the containers off the old network, once those of all hosts are on the new one",
    };

    private readonly CliContext _context;
    private readonly Command _command;
    private readonly SettingsOptions _settings;

    private ImportCommand(CliContext context)
    {
        _context = context;
        _from.AcceptOnlyFromAmong([Bridge, .. ImportSource.All.Select(source => source.Word)]);
        _command =
            new("import", "Move containers from a bridge, or a Swarm or key-value store overlay, to a mesh network")
        {
            _network, _from, _name, _subnet, _options, _apply, _undo, _external, _disconnect, context.Json,
        };
        _settings = SettingsOptions.AddTo(_command);
        _command.SetAction(CliContext.Run((parsed, cancellation) =>
            parsed.GetValue(_from) == Bridge
                ? FromBridgeAsync(parsed, cancellation)
                : FromOverlayAsync(parsed, cancellation)));
    }

    public static Command Create(CliContext context) => new ImportCommand(context)._command;

    /// <summary>A bridge is left to the daemon.</summary>
    public static bool MovesOverlay(ParseResult parsed) =>
        parsed is { CommandResult.Command.Name: "import", Errors: [] }
        && parsed.GetValue<bool>("--apply")
        && parsed.GetValue<string>("--from") != Bridge;

    private static void Refuse(ParseResult parsed, string reason, params Option[] options)
    {
        if (FirstGiven(parsed, options) is { } flag)
        {
            throw new CliException($"{flag} {reason}: leave it out");
        }
    }

    private static string? FirstGiven(ParseResult parsed, params Option[] options) =>
        options.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false })?.Name;

    private async Task FromBridgeAsync(ParseResult parsed, CancellationToken cancellation)
    {
        Refuse(parsed, "is not for a bridge, whose name passes to the mesh network at once", _name, _disconnect);
        string network = parsed.GetValue(_network) ?? "";
        if (network.Length == 0 && FirstGiven(parsed, _apply, _undo, _subnet, _external) is { } flag)
        {
            throw new CliException($"{flag} needs a network's name: 'meshnet import --from bridge' lists the bridges");
        }

        if (parsed.GetValue(_undo))
        {
            Refuse(parsed, "does nothing with --undo", _subnet, _options, _external);
        }

        ConversionRequest request = new(
            network,
            parsed.GetValue(_undo),
            parsed.GetValue(_subnet)!,
            NetworkCommands.Pairs(parsed.GetValue(_options)),
            parsed.GetValue(_external));
        request = request with { Subnet = ConversionChoices.Of(request).Subnet };
        using DaemonClient daemon = _context.Connect(parsed);
        BridgeImport import = new(_context, parsed, _settings.Load(parsed), daemon);
        await (parsed.GetValue(_apply)
            ? import.ApplyAsync(request, cancellation)
            : import.ShowAsync(request, applies: false, cancellation));
    }

    private async Task FromOverlayAsync(ParseResult parsed, CancellationToken cancellation)
    {
        Refuse(parsed, "is only for --from bridge", _options, _undo, _external, _context.Json);
        ImportSource source = ImportSource.All.Single(known => known.Word == parsed.GetValue(_from));
        string old = parsed.GetValue(_network)
            ?? throw new CliException($"name the old network, as in 'meshnet import --from {source.Word} demo'");
        string name = parsed.GetValue(_name) ?? source.NewName(old);
        ImportRequest request = new(source, old, name, parsed.GetValue(_subnet)!, parsed.GetValue(_disconnect));
        using DockerClient docker = EngineClient.Open(_settings.Load(parsed).DockerSocket);
        EngineAdapter engine = new(docker, TimeProvider.System);
        using HangUpProofWriter output = new(parsed.InvocationConfiguration.Output);
        await RunAsync(engine, request, parsed.GetValue(_apply), TerminalWriter.Unwrapped(output), cancellation);
    }

    private static async Task RunAsync(EngineAdapter engine, ImportRequest request, bool apply, TextWriter output, CancellationToken cancellation)
    {
        ImportPlan plan = await PlanAsync(engine, request, cancellation);
        foreach (string remark in plan.Remarks)
        {
            output.WriteLine($"# not migrated: {remark}");
        }

        for (int done = 0; done < plan.Steps.Length; done++)
        {
            output.WriteLine(plan.Steps[done].Command);
            if (apply)
            {
                await StepAsync(engine, plan, done);
            }
        }

        output.WriteLine(apply || plan.Steps.IsEmpty ? $"# {Next(request)}" : "# nothing was changed: add --apply to do it");
    }

    private static async Task<ImportPlan> PlanAsync(EngineAdapter engine, ImportRequest request, CancellationToken cancellation)
    {
        try
        {
            (OldOverlay old, bool exists) = await new OldOverlays(engine).ReadAsync(request.Source, request.Old, request.New, cancellation);
            return request.Disconnect ? ImportPlan.ToDisconnect(old, request.New) : ImportPlan.ToConnect(old, request.New, request.Subnet, exists);
        }
        catch (EngineException failure)
        {
            throw new CliException($"Docker: {failure.Message}");
        }
    }

    /// <summary>Once the first step has begun, only a failure keeps the others from following.</summary>
    private static async Task StepAsync(EngineAdapter engine, ImportPlan plan, int done)
    {
        try
        {
            await plan.Steps[done].RunAsync(engine, CancellationToken.None);
        }
        catch (EngineException failure)
        {
            throw new CliException($"the last command failed, {done} of {plan.Steps.Length} are done: {failure.Message}. "
                + "Fix that, then run 'meshnet import' again: it resumes from there");
        }
    }

    private static string Next(ImportRequest request)
    {
        if (!request.Disconnect)
        {
            return $"the containers of this host are on {request.New}. Do the same on the other hosts, then take them off {request.Old} on each, with --disconnect";
        }

        string remove =
            $"when no host uses {request.Old} any more{(request.Source == ImportSource.Swarm ? ", on a manager" : "")}: docker network rm {ShellCommand.Word(request.Old)}";
        return request.Source == ImportSource.Mesh
            ? remove
            : $"{remove}. Then give {request.New} the old name, without which the containers may not start again: "
                + ShellCommand.Of($"meshnet import --from mesh {request.New} --as {request.Old}");
    }

    private sealed record ImportRequest(ImportSource Source, string Old, string New, string Subnet, bool Disconnect);
}
