using MeshNet.Protocol.Mesh;

namespace MeshNet.Hosting.Underlay;

public static class UnderlayProblems
{
    public static readonly ProblemType<(string address, string @interface)> AddressLost = new(
        "underlay-address-lost",
        Severity.Critical,
        "this host no longer has the address {address} that it advertises, and no new one has replaced it on "
        + "{interface}. Only hosts with a path to another of its addresses still reach it, as 'meshnet node ls' shows. "
        + "Bring the address back, or set meshnet.advertise to another and reload the daemon",
        Remedy.Inspect("ip address"))
    {
        Help = "The interface is down or has lost its DHCP lease. A host behind NAT moves to another interface by itself, but other hosts do not, and no host moves to a "
            + "floating IP by itself.",
    };

    public static readonly ProblemType<(string configured, string address)> AdvertiseMissing = new(
        "advertise-missing",
        Severity.Warning,
        "meshnet.advertise is {configured}, which is not an address of this host, so the others reach it at {address}. Set it to one that this host has, or leave it "
        + "empty, and reload the daemon",
        Remedy.Inspect("ip address"))
    {
        Help = "The settings were copied from another host, or the address has changed. Behind 1:1 NAT, the public address belongs in `advertise-external`.",
    };

    public static readonly ProblemType<(string error, string address, string name)> ExternalUnresolved = new(
        "external-name-unresolved", Severity.Warning, "{error}. Until then, this host keeps advertising {address}", Remedy.Inspect("getent ahostsv4 {name}"))
    {
        Delay = TimeSpan.FromSeconds(30),
        Help = "The DNS name in `advertise-external` no longer resolves, so a new public address would go unnoticed. Check the name's record and this host's DNS servers.",
    };

    public static readonly ProblemType<string> Unreadable = new(
        DaemonFault.TaskFailed,
        "this host's addresses could not be read ({error})", Remedy.Fix("systemctl restart meshnet"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string address, string @interface, string error)> NotStored = new(
        MeshProblems.StoreUnwritable,
        "this host's address {address} on {interface} was announced, but will not survive a restart, because it could not be written: {error}",
        Remedy.Inspect("df -h"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string seconds, string error)> Unwatched = new(
        DaemonFault.TaskFailed,
        "a change of this host's addresses takes up to {seconds} s to be noticed, because the kernel does not report it: {error}",
        Remedy.Fix("systemctl restart meshnet"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string count, string host, string hosts)> SameHostName = new(
        "same-host-name", Severity.Notice, "{count} hosts are named {host} ({hosts}), so commands need their ids to tell them apart", Remedy.Inspect("meshnet node ls"))
    {
        Help = "The hosts were probably made from one image. Set `host-name` on one of them, and restart its daemon.",
    };
}
