using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Diagnostics;

/// <summary><c>meshnet webhook test</c>.</summary>
public static class WebhookCommand
{
    public const string Path = "/meshnet/webhook/test";

    public static Command Create(CliContext context)
    {
        Command test = new("test", "Post a test message to the URL in this host's setting meshnet.webhook");
        test.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync(Path, cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return new("webhook", "Test the webhook to which problems are posted") { test };
    }
}
