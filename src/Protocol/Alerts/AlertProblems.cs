namespace MeshNet.Protocol.Alerts;

public static class AlertProblems
{
    public static readonly ProblemType<string> WebhookFailing = new(
        "webhook-failing",
        Severity.Warning,
        "this host cannot post problems to its webhook ({reason})",
        Remedy.Inspect("meshnet webhook test"))
    {
        Help = "Check the setting `webhook`, and that the host reaches that server. Another host with the same URL "
            + "takes over. The problem ends with the next post that succeeds, or 5 minutes after the pause that "
            + "follows the last attempt.",
    };
}
