namespace MeshNet.Protocol.Alerts;

public static class AlertProblems
{
    public static readonly ProblemType<string> WebhookFailing = new(
        "webhook-failing",
        Severity.Warning,
        "a post from this host to the webhook has failed ({reason})",
        Remedy.Inspect("meshnet webhook test"))
    {
        Help = "Check the setting `webhook`, and that the host reaches that server. The daemon's log has the text "
            + "of each failed post. Another host with the same URL takes over, unless the server objects to that text "
            + "with status 400, 413 or 422. The problem ends with the next post that succeeds, or 5 minutes after the "
            + "pause that follows the last attempt.",
    };
}
