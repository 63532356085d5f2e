namespace MeshNet.Protocol.Egress;

public static class EgressProblems
{
    public static readonly ProblemType<(string container, string reason, string expected)> Invalid = new(
        "egress-list-invalid",
        Severity.Critical,
        "container {container} may connect to nothing outside, because of its egress list: {reason}. Give {expected}",
        Remedy.Steps("correct the label meshnet.egress, and create the container again"));

    public static readonly ProblemType<(string container, string reason)> NotEnforced = new(
        "egress-not-enforced",
        Severity.Critical,
        "container {container} can bypass its egress list: {reason}",
        Remedy.Inspect("docker inspect {container}"))
    {
        Delay = TimeSpan.FromSeconds(3),
        Help = "A list needs a network namespace of the container's own, whose process the daemon can see.",
    };

    public static readonly ProblemType<(string container, string reason)> Closed = new(
        "egress-closed",
        Severity.Warning,
        "container {container} gets less than its egress list allows: {reason}",
        Remedy.Steps("use only mesh networks and bridges from docker network create, or remove the list"))
    {
        Delay = TimeSpan.FromSeconds(3),
        Help = "Where a list cannot be applied, as on a macvlan network, the container opens no connection.",
    };

    public static readonly ProblemType<(string container, string destination, string label)> Refused = new(
        "egress-refused",
        Severity.Notice,
        "the egress list of container {container} refused {destination}. If it should connect there, create it again "
            + "with --label '{label}'",
        Remedy.Inspect("meshnet policy ls"))
    {
        Help = "A list also covers Docker's bridges, routed networks, and hosts that expose a network. The notice ends "
            + "an hour after the last refusal there.",
        IsPrivate = true,
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<(string container, string host, string reason)> ExitUnusable = new(
        "exit-host-unusable",
        Severity.Critical,
        "container {container} cannot connect through {host}: {reason}",
        Remedy.Steps("correct the list, or set egress.exit-for on {host} and restart its daemon"))
    {
        Delay = TimeSpan.FromSeconds(3),
        Help = "The connections go through the entry's next exit host, or are refused. They never leave locally.",
    };

    public static readonly ProblemType<string> ExitDead = new(
        "exit-host-dead",
        Severity.Critical,
        "exit host {host} is unreachable, and containers of this host have no other",
        Remedy.Inspect("meshnet node ls"))
    {
        Help = "Their packets still go there, and pass if only its daemon is down. For an edge, see `meshnet edge ls`.",
    };

    public static readonly ProblemType<string> ExitReplaced = new(
        "exit-host-replaced",
        Severity.Warning,
        "exit host {host} is unreachable, so new connections leave from the next host of their egress list",
        Remedy.Inspect("meshnet node ls"))
    {
        Help = "Start that host or its daemon. New connections then leave from it again.",
    };

    public static readonly ProblemType<string> ExitDrops = new(
        "exit-host-drops",
        Severity.Notice,
        "this exit host's firewall or routes dropped connections within the last five minutes ({ports})",
        Remedy.Steps("unless you intend that, allow forwarding from mnt0 and mnt1. With firewalld, run 'firewall-cmd "
            + "--permanent --zone=trusted --add-interface=mnt0 --add-interface=mnt1 && firewall-cmd --reload'"));

    public static readonly ProblemType<(string container, string destination, string reason)> Denied = new(
        "egress-denied",
        Severity.Critical,
        "{container} may not connect to {destination}: {reason}",
        Remedy.Inspect("meshnet policy ls"))
    {
        Help = "Only `meshnet trace` reports this.",
    };

    public static readonly ProblemType<string> NamesFull = new(
        "egress-names-full",
        Severity.Critical,
        "the domain names in the egress list of container {container} have too many addresses, so new ones are refused",
        Remedy.Steps("list the service's subnets instead of the names"));

    public static readonly ProblemType<(string container, string name, string named, string any)> LookupRefused = new(
        "egress-lookup-refused",
        Severity.Notice,
        "container {container} may not look up {name}. If it should, create it again with --label '{named}', "
            + "or with --label '{any}' to let it look up any name",
        Remedy.Inspect("meshnet policy ls"))
    {
        Help = "An egress list restricts DNS lookups too. The notice ends an hour after the last refused one.",
        IsPrivate = true,
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<string> SavedRuleset = new(
        "saved-ruleset-names-links",
        Severity.Warning,
        "{file} has MeshNet's tables, which name links that do not exist at boot, so nft may reject the whole file",
        Remedy.Fix("sed -i.bak '/^table [a-z0-9]* meshnet[-_ ]/,/^[^[:space:]]/d' {file}"))
    {
        Help = "The file was written with `nft list ruleset`. The daemon writes its own tables at each start.",
    };

    public static ImmutableArray<ProblemType> All =>
    [
        Invalid, NotEnforced, NamesFull, Closed, Refused, ExitUnusable, ExitDead, ExitReplaced,
        ExitDrops, Denied, SavedRuleset, LookupRefused,
    ];
}
