namespace MeshNet.Docker.Plugin;

/// <summary>The two address spaces that Docker requires of an IPAM driver.</summary>
internal static class AddressSpaces
{
    /// <summary>Used by networks with local scope, which includes all of ours.</summary>
    public const string Local = "meshnet-local";

    public const string Global = "meshnet-global";
}
