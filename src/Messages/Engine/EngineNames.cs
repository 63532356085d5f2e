namespace MeshNet.Messages;

/// <summary>Names that MeshNet, the engine and the user share.</summary>
public static class EngineNames
{
    /// <summary>Our network driver and our IPAM driver.</summary>
    public const string Driver = "meshnet";

    /// <summary>The driver of the network <c>none</c>.</summary>
    public const string NoneDriver = "null";

    /// <summary>A container's network mode without any network.</summary>
    public const string NoneMode = "none";

    /// <summary>The label by which a container asks to be attached.</summary>
    public const string NetworkLabel = "meshnet.network";

    /// <summary>The label that asks for an address.</summary>
    public const string AddressLabel = "meshnet.ip";

    /// <summary>The label for DNS aliases, separated by commas.</summary>
    public const string AliasLabel = "meshnet.alias";

    /// <summary>The original name of the alias label; both are read.</summary>
    public const string AliasesLabel = "meshnet.aliases";

    /// <summary>The label for a container's services: DNS names that it shares with others, on all of its networks.</summary>
    public const string ServiceLabel = "meshnet.service";

    /// <summary>The label that asks for a virtual IP: see <c>VirtualIpLabel</c>.</summary>
    public const string VipLabel = "meshnet.vip";

    /// <summary>The label for a container's allow rules, on all of its networks: see <c>AllowLabel</c>.</summary>
    public const string AllowLabel = "meshnet.allow";

    /// <summary>The label for ports that every host forwards to a container: see <c>IngressLabel</c>.</summary>
    public const string IngressLabel = "meshnet.ingress";

    /// <summary>The label that says that a Compose service is meant to have its own data on each host.</summary>
    public const string SeparateDataLabel = "meshnet.separate-data";

    /// <summary>The label that makes the labels of a container's image count as the container's own.</summary>
    public const string TrustImageLabel = "meshnet.trust-image";

    /// <summary>The label that asks for a MAC address.</summary>
    public const string MacLabel = "meshnet.mac";

    /// <summary>The label of ports to publish, in the notation of <c>-p</c>, separated by commas.</summary>
    public const string PublishLabel = "meshnet.publish";
}
