namespace MeshNet.Messages;

/// <summary>What our gateway bridge and its veths are called.</summary>
public static class GatewayLinks
{
    /// <summary>The bridge's interface name: "meshnet_gwbridge" is one character over the kernel's limit (IFNAMSIZ).</summary>
    public const string Bridge = "mn_gwbridge";

    /// <summary>The bridge's alternative name, its packet filter table and its iptables chain.</summary>
    public const string FullName = "meshnet_gwbridge";

    public const string Prefix = "mng";

    public const string NatEndPrefix = "mnn";

    /// <summary>The host's end of a container's veth: "mng" and the first nine digits of the endpoint's id.</summary>
    public static string NameOf(EndpointId endpoint) => OverlayLinks.NameOf(endpoint, Prefix);

    /// <summary>The other end of that veth, if it is in an overlay's namespace. It is no port of that bridge.</summary>
    public static string NatEndOf(EndpointId endpoint) => OverlayLinks.NameOf(endpoint, NatEndPrefix);

    /// <summary>True for a name that <see cref="NameOf"/> makes.</summary>
    public static bool IsName(string name) => OverlayLinks.IsName(name, Prefix);
}
