using System.CommandLine;
using Docker.DotNet;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Docker.Engine;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet doctor</c>: what is wrong with this host, each with the command that fixes it.</summary>
public static class DoctorCommand
{
    public static Command Create(CliContext context)
    {
        Command command = new("doctor", "Check this host and its paths to the others, and say how to fix what is wrong; exit code 1 if anything is")
        {
            context.Json,
        };
        SettingsOptions settings = SettingsOptions.AddTo(command);
        AllHosts hosts = AllHosts.AddTo(command, timeout: "20s");
        command.SetAction(CliContext.Run((parsed, cancellation) => hosts.AreAsked(parsed)
            ? ExamineAllAsync(context, hosts, settings, parsed, cancellation)
            : ExamineAsync(context, settings, parsed, cancellation)));
        return command;
    }

    private static async Task ExamineAsync(CliContext context, SettingsOptions settings, ParseResult parsed, CancellationToken cancellation)
    {
        RootUser.Require("doctor tests kernel features", "doctor");
        MeshNetSettings used = settings.Load(parsed);
        using DaemonClient daemon = context.Connect(parsed);
        using DockerClient docker = EngineClient.Open(used.DockerSocket);
        EngineAdapter engine = new(docker, TimeProvider.System);
        DoctorRun doctor = new(used, daemon, engine, FeatureList.Doctor);
        Diagnosis[] all = [.. await doctor.RunAsync(cancellation)];
        context.Show(parsed, all, ModelJson.Default.DiagnosisArray, output => Print(output, all));
        string[] failed = [.. all.Where(diagnosis => !diagnosis.IsHealthy).Select(diagnosis => diagnosis.Matter)];
        if (failed.Length > 0)
        {
            throw new CliException($"something is wrong with: {string.Join(", ", failed)}");
        }
    }

    /// <summary>Each daemon checks its own host, using its effective settings.</summary>
    private static async Task ExamineAllAsync(
        CliContext context, AllHosts hosts, SettingsOptions settings, ParseResult parsed, CancellationToken cancellation)
    {
        if (settings.Given(parsed) is { } given)
        {
            throw new CliException($"{given} is for this host only: leave it out, or leave out --all");
        }

        ImmutableArray<HostReply<Diagnosis[]>> replies = await hosts.ShowAsync(
            context,
            parsed,
            "doctor",
            null,
            ModelJson.Default.DiagnosisArray,
            (output, host, all) =>
            {
                output.WriteLine($"{host}:");
                Print(output, all);
            },
            cancellation);
        bool areAllHeard = replies.All(reply => reply.Answer is not null);
        string[] shutDown = areAllHeard ? [] : await FindShutDownAsync(context, parsed, cancellation);
        AllHosts.Evaluate(replies, all => all.All(diagnosis => diagnosis.IsHealthy), shutDown);
    }

    private static async Task<string[]> FindShutDownAsync(
        CliContext context, ParseResult parsed, CancellationToken cancellation)
    {
        using DaemonClient daemon = context.Connect(parsed);
        StatusReport status = await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);
        return status.ShutDownHosts();
    }

    private static void Print(TextWriter output, Diagnosis[] all)
    {
        foreach (Diagnosis diagnosis in all)
        {
            if (diagnosis.Findings.IsEmpty)
            {
                string verdict = diagnosis.IsIncomplete ? "unsure" : "ok";
                output.WriteLine($"{verdict,-8}{diagnosis.Matter}: {diagnosis.Seen}");
            }

            foreach (Finding finding in diagnosis.Findings)
            {
                output.WriteLine($"{(finding.IsHarmless ? "note  " : "WRONG ")}  {diagnosis.Matter}: {finding.What}{(finding.Code.Length > 0 ? $" [{finding.Code}]" : "")}");
                if (!finding.Inspects || finding.Repair != finding.Command)
                {
                    bool isCommand = finding is { Inspects: false, Command.Length: > 0 };
                    (isCommand ? TerminalWriter.Unwrapped(output) : output).WriteLine($"        fix: {finding.Repair}");
                }

                if (finding.Inspects)
                {
                    TerminalWriter.Unwrapped(output).WriteLine($"        see: {finding.Command}");
                }
            }
        }
    }
}
