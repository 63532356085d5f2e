using System.CommandLine;
using Docker.DotNet;
using MeshNet.Actors.Docker;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet import --from bridge</c>: prints the plan for bridges, and carries out that of one.</summary>
/// <param name="Network">Null for all bridges.</param>
internal sealed record BridgeImport(string? Network, ConversionChoices Choices, bool IsUndo, bool Applies)
{
    /// <summary>In pauses. The daemon takes the lock for a moment to see whether it is free.</summary>
    private const int LockAttempts = 10;

    public async Task RunAsync(
        CliContext context, ParseResult parsed, MeshNetSettings settings, CancellationToken cancellation)
    {
        using DockerClient docker = EngineClient.Open(settings.DockerSocket, DockerConversionHost.Limits);
        using DaemonClient daemon = context.Connect(parsed);
        DockerConversionHost host = new(new(docker, TimeProvider.System), daemon);
        ConversionStore store = new(settings.StateDirectory);
        using IDisposable? held = Applies ? await LockAsync(store, host, cancellation) : null;
        try
        {
            await RunAsync(context, parsed, host, store, cancellation);
        }
        catch (CliException failure) when (failure.Reason == Converter.NameTaken && !parsed.GetValue(context.Json))
        {
            // The same command on another host was faster. Nothing has changed here, and the next plan is to join.
            await RunAsync(context, parsed, host, store, cancellation);
        }
    }

    private async Task RunAsync(
        CliContext context, ParseResult parsed, DockerConversionHost host, ConversionStore store,
        CancellationToken cancellation)
    {
        InvocationConfiguration streams = parsed.InvocationConfiguration;
        TextWriter progress = parsed.GetValue(context.Json) ? streams.Error : streams.Output;
        Conversion[] conversions = await PlanAsync(host, store, cancellation);
        ConversionPlan[] plans = [.. conversions.Select(conversion => conversion.Plan)];
        context.Show(parsed, plans, ModelJson.Default.ConversionPlanArray, output =>
            ConversionPlanText.Print(output, plans, Applies));
        if (!Applies)
        {
            return;
        }

        if (plans[0].Action == "edit-compose-file")
        {
            throw new CliException($"nothing was changed, because a Compose file defines {Network}: follow the plan");
        }

        if (plans[0].Blockers is [var first, ..])
        {
            throw new CliException($"nothing was changed, because {Network} is blocked: {first.Message}");
        }

        if (conversions[0].Record is not null)
        {
            await new Converter(host, store, TerminalWriter.Unwrapped(progress).WriteLine)
                .RunAsync(conversions[0], cancellation);
        }
    }

    private static async Task<IDisposable> LockAsync(
        ConversionStore store, DockerConversionHost host, CancellationToken cancellation)
    {
        for (int attempt = 0; attempt < LockAttempts; attempt++)
        {
            if (store.TryLock() is { } held)
            {
                return held;
            }

            await host.PauseAsync(cancellation);
        }

        throw new CliException("another 'meshnet import --apply' is running on this host: wait until it has ended");
    }

    private async Task<Conversion[]> PlanAsync(
        DockerConversionHost host, ConversionStore store, CancellationToken cancellation)
    {
        HostSurvey survey;
        try
        {
            survey = await host.SurveyAsync(cancellation);
        }
        catch (EngineException failure)
        {
            throw new CliException($"Docker: {failure.Message}");
        }

        BridgePlanner planner;
        try
        {
            planner = new(survey, await host.ReadMeshAsync(cancellation), store.ReadAll());
        }
        catch (CliException failure)
        {
            // The plan is also for those who have not set up a mesh yet.
            planner = new(survey, mesh: null, store.ReadAll(), failure.Message);
        }

        IEnumerable<string> names = Network is null ? planner.Bridges : [Network];
        return [.. names.Select(name => IsUndo ? planner.Undo(name) : planner.Convert(name, Choices))];
    }
}
