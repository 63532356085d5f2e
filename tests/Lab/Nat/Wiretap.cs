namespace MeshNet.Lab.Tests.Nat;

/// <summary>Somebody on a router, who reads what passes while one container pings another.</summary>
internal static class Wiretap
{
    private const string Payload = "secret-secret---";

    /// <summary>The payload of a ping by the router itself. When it can be read, the capture has all that came before, and the others could have been read.</summary>
    private const string Last = "last-last-last--";

    /// <summary>replies: the pings are answered; clear: they can be read; vxlan: they are in plain VXLAN.</summary>
    /// <param name="nat">The lab.</param>
    /// <param name="router">`switch` for the public side, or a site's name.</param>
    /// <param name="host">The host of the container that sends.</param>
    /// <param name="container">Its name.</param>
    /// <param name="address">Of the container that answers.</param>
    public static Task<string[]> Observe(NatLab nat, string router, int host, string container, string address) =>
        Capture(nat, router, "", nat[1].Address, host, container, address);

    /// <summary>The same for root on a relay, who captures on all interfaces of the tunnel's namespace, where packets have left WireGuard.</summary>
    public static Task<string[]> ObserveOnRelay(NatLab nat, int relay, int host, string container, string address) =>
        Capture(nat, "switch", $"nsenter --net={nat[relay].NamespaceOf("mnwg0")}", "192.0.2.1", host, container, address);

    private static async Task<string[]> Capture(NatLab nat, string router, string enter, string lastTo, int host, string container, string address) =>
        (await nat.Lab.Script("exec", [router, "sh", "-ec", $"""
            files=$(mktemp -d)
            timeout 30 {enter} tcpdump -n -i any --immediate-mode -U -w - >$files/seen 2>$files/began & capture=$!
            trap 'rm -r $files' EXIT
            until grep -qs listening $files/began; do kill -0 $capture; sleep 0.05; done
            nsenter --net={await nat[host].NetworkNamespaceOf(container)} ping -c 3 -i 0.1 -W 1 -p {Hex(Payload)} {address} | grep -q 'bytes from' && echo replies || true
            until grep -q -- '{Last}' $files/seen; do kill -0 $capture; {enter} ping -c 1 -W 0.2 -p {Hex(Last)} {lastTo} >/dev/null 2>&1 || true; done
            kill $capture
            wait $capture || true
            grep -q -- '{Payload}' $files/seen && echo clear || true
            tcpdump -n -r $files/seen -w - udp dst port 7948 2>/dev/null | grep -q -- '{Payload}' && echo vxlan || true
            """])).Lines;

    private static string Hex(string text) => Convert.ToHexString(System.Text.Encoding.ASCII.GetBytes(text));
}
