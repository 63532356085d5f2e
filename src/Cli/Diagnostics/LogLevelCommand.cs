using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Diagnostics;

/// <summary><c>meshnet log-level</c>: changes the log level at run time.</summary>
public static class LogLevelCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string> level = new("level") { Description = "debug, info, warning or error" };
        level.CompletionSources.Add("debug", "info", "warning", "error");
        Command command = new("log-level", "Change the daemon's log level, until it restarts or its settings are reloaded") { level, context.Json };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            LogLevelRequest request = new(parsed.GetValue(level)!);
            if (hosts.AreAsked(parsed))
            {
                using JsonContent body = JsonContent.Create(request, RequestJson.Default.LogLevelRequest);
                AllHosts.Evaluate(
                    await hosts.ShowAsync(
                        context,
                        parsed,
                        "log-level",
                        body,
                        ModelJson.Default.Answer,
                        (output, host, answer) => output.WriteLine($"{host}: {answer.Message}"),
                        cancellation),
                    _ => true);
                return;
            }

            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync("/meshnet/log-level", request, RequestJson.Default.LogLevelRequest, cancellation);
            context.Show(parsed, answer, ModelJson.Default.Answer, output => output.WriteLine(answer.Message));
        }));
        return command;
    }
}
