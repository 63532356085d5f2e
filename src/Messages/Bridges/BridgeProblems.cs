namespace MeshNet.Messages;

public static class BridgeProblems
{
    public static readonly ProblemType<string> NoRoute = new("route-unavailable", Severity.Critical, "{reason}", Remedy.Inspect("ip route"))
    {
        MessageHasAdvice = true,
        Help = "This host has no route to an exported bridge or to a routed network's containers. The two hosts must share a layer 2 segment or a WireGuard tunnel, and the "
            + "subnet must overlap no other route.",
    };

    public static readonly ProblemType<(string bridge, string subnet)> ExportOutdated = new(
        "bridge-export-outdated", Severity.Critical, "bridge {bridge} was exported with the subnet {subnet}, which it no longer has", Remedy.Fix("meshnet bridge export {bridge}"))
    {
        Help = "Other hosts still route the old subnet to this host. Export the bridge again, or end its export with `meshnet bridge withdraw`.",
    };

    public static readonly ProblemType<NoValues> StrictReversePath = new(
        GatewayProblems.ForwardingOff,
        "this host uses strict reverse path filtering, so containers on networks with -o mode=routed cannot reply to external clients",
        Remedy.Fix("sysctl -w net.ipv4.conf.all.rp_filter=2"));
}
