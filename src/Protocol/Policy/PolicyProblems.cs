namespace MeshNet.Protocol.Policy;

public static class PolicyProblems
{
    public const string DryRunNote = " (its host is in a dry run, so the connection passes for now)";

    public static readonly ProblemType<string> DryRun = new(
        "policy-dry-run",
        Severity.Warning,
        "this host is in a dry run, so the policies and egress lists of these containers refuse nothing: {containers}",
        Remedy.Steps("remove the setting driver.policy, and restart the daemon"));

    public static readonly ProblemType<string> NotRecorded = new(
        "connections-not-recorded",
        Severity.Warning,
        "refused and watched connections are not being recorded: {reason}",
        Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(10),
        Help = "The kernel's counters cannot be read, or the state database cannot be written. Rules still apply.",
    };

    public static readonly ProblemType<(string network, string label, string effect)> LabelOnNetwork = new(
        "label-on-network",
        Severity.Warning,
        "network {network} has the label {label}, which is not read there: {effect}",
        Remedy.Steps("create the network again without that label"));

    public static ImmutableArray<ProblemType> All => [DryRun, NotRecorded, LabelOnNetwork];
}
