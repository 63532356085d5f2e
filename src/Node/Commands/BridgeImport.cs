using System.CommandLine;
using Docker.DotNet;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Node.Commands;

/// <summary>
/// <c>meshnet import --from bridge</c>: prints the plans for bridges, or has the daemon carry out one and follows it.
/// </summary>
internal sealed class BridgeImport(
    CliContext context, ParseResult parsed, MeshNetSettings settings, DaemonClient daemon)
{
    private const string Route = "/meshnet/imports";

    /// <summary>Long enough for a restart or an upgrade of the daemon.</summary>
    private const int SilenceSecondsMax = 60;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly ConversionStore _store = new(settings.StateDirectory);

    private TextWriter Progress => TerminalWriter.Unwrapped(context.Progress(parsed));

    /// <param name="request">Without a network for all bridges.</param>
    public async Task<Conversion[]> ShowAsync(ConversionRequest request, bool applies, CancellationToken cancellation)
    {
        using DockerClient docker = EngineClient.Open(settings.DockerSocket, DockerConversionHost.Limits);
        DockerConversionHost host = new(new(docker, TimeProvider.System), daemon);
        BridgePlanner planner = await BridgePlanner.ReadAsync(host, _store, cancellation);
        IEnumerable<string> names = request.Network.Length == 0 ? planner.Bridges : [request.Network];
        Conversion[] conversions = [.. names.Select(name => planner.Plan(request with { Network = name }))];
        ConversionPlan[] plans = [.. conversions.Select(conversion => conversion.Plan)];
        context.Show(parsed, plans, ModelJson.Default.ConversionPlanArray, output =>
            ConversionPlanText.Print(output, plans, applies));
        return conversions;
    }

    public async Task ApplyAsync(ConversionRequest request, CancellationToken cancellation)
    {
        // Whoever has lost the terminal repeats the command.
        if (IsUnfinished(request.Network)
            && await FollowAsync(request.Network, cancellation) is { Error: [_, ..] } last)
        {
            Progress.WriteLine(last.Error);
        }

        ConversionProgress? outcome = await TryAsync(request, cancellation);
        if (outcome is { Reason: Converter.NameTaken } && !parsed.GetValue(context.Json))
        {
            // The same command on another host was faster. Nothing has changed here, and the next plan is to join.
            outcome = await TryAsync(request, cancellation);
        }

        if (outcome is { Error.Length: > 0 })
        {
            throw new CliException(outcome.Error);
        }
    }

    /// <returns>Null if there is nothing to do.</returns>
    private async Task<ConversionProgress?> TryAsync(ConversionRequest request, CancellationToken cancellation)
    {
        Conversion conversion = (await ShowAsync(request, applies: true, cancellation))[0];
        if (conversion.Refusal is { } refusal)
        {
            throw new CliException(refusal);
        }

        if (conversion.Record is null)
        {
            return null;
        }

        await daemon.PostAsync(Route, request, RequestJson.Default.ConversionRequest, cancellation);
        Progress.WriteLine("the daemon carries this out, and goes on if this command is interrupted");
        return await FollowAsync(request.Network, cancellation) ?? throw new CliException(
            "the daemon has restarted, and does not know the outcome: repeat this command");
    }

    /// <returns>Null if the daemon has no attempt for the network, and is not about to make one.</returns>
    private async Task<ConversionProgress?> FollowAsync(string network, CancellationToken cancellation)
    {
        ConversionProgress? shown = null;
        for (TimeSpan silence = TimeSpan.Zero; silence.TotalSeconds < SilenceSecondsMax; silence += s_pause)
        {
            ConversionProgress[]? attempts = await ListAsync(cancellation);
            if (attempts?.LastOrDefault(one => one.Network == network) is { } attempt)
            {
                foreach (string step in attempt.Steps.Skip(shown?.Id == attempt.Id ? shown.Steps.Length : 0))
                {
                    Progress.WriteLine(step);
                }

                if (attempt.IsDone)
                {
                    return attempt;
                }

                shown = attempt;
                silence = TimeSpan.Zero;
            }
            else if (attempts is not null && !IsUnfinished(network))
            {
                return null;
            }

            await Task.Delay(s_pause, cancellation);
        }

        throw new CliException(
            $"the daemon has not worked on {network} for {SilenceSecondsMax} s, and its containers may be down: start "
                + "it with 'systemctl start meshnet', and it restores the bridge");
    }

    /// <returns>Null while the daemon is away.</returns>
    private async Task<ConversionProgress[]?> ListAsync(CancellationToken cancellation)
    {
        try
        {
            return await daemon.GetAsync(Route, ModelJson.Default.ConversionProgressArray, cancellation);
        }
        catch (CliException away) when (away.IsTransient)
        {
            return null;
        }
    }

    private bool IsUnfinished(string network) =>
        _store.ReadAll().Any(record => record.IsUnfinished && record.Bridge.Name == network);
}
