using MeshNet.Cli.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Protocol.Alerts;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Alerts;

/// <summary>The webhook. Its <see cref="WebhookSender"/> runs as long as the daemon, which starts it.</summary>
public static class AlertsFeature
{
    public static readonly Feature Posts = new(
        Open: null, new ProblemFeature("Webhook", [AlertProblems.WebhookFailing]))
    {
        Service = mesh => new WebhookTest(mesh),
        Routes = control => new WebhookRoutes(control.Service<IWebhookTest>()),
        Commands = (root, context) => root.Add(WebhookCommand.Create(context)),
    };

    private sealed class WebhookRoutes(IWebhookTest test) : IFeatureRoutes
    {
        public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing) =>
            JsonRoutes.Post(writing, WebhookCommand.Path, test.PostAsync)
                .Describe("Posts a test message to this host's webhook");
    }

    private sealed class WebhookTest(IMeshAccess mesh) : IWebhookTest
    {
        public async Task<string> PostAsync(CancellationToken cancellation)
        {
            Webhook webhook = new(mesh.Settings.Webhook ?? throw ControlException.Conflict(
                "this host has no webhook: set meshnet.webhook to its URL, and restart the daemon",
                RefusalCode.Missing));
            MeshView view = await mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
            string text = $"This is a test from MeshNet on {Rows.NameOf(view, view.Self)}. Problems are posted here.";
            if (await webhook.PostAsync(text, cancellation) is { Reason: var reason })
            {
                throw ControlException.Conflict(
                    $"the test message was not accepted, because {reason}: check meshnet.webhook",
                    RefusalCode.StepFailed);
            }

            string[] others = [.. webhook.Hosts.In(view).Except([view.Self]).Select(host => Rows.NameOf(view, host))];
            return others.Length == 0
                ? "the server accepted the test message. No other host has this URL, so none can post that this one "
                    + "is down"
                : $"the server accepted the test message. The same URL is set on {Printable.List(others)}";
        }
    }
}

public interface IWebhookTest
{
    /// <exception cref="ControlException">There is no webhook, or it refused the message.</exception>
    Task<string> PostAsync(CancellationToken cancellation);
}
