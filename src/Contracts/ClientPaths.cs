namespace MeshNet.Contracts;

/// <summary>Where the management API serves WireGuard clients.</summary>
public static class ClientPaths
{
    public const string Local = "/meshnet/clients";
    public const string MeshWide = "/meshnet/survey/clients";
}
