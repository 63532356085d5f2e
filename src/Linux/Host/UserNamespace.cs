using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using Tmds.Linux;

namespace MeshNet.Linux.Host;

/// <summary>This process's user namespace, user_namespaces(7).</summary>
public static class UserNamespace
{
    /// <summary>The initial user namespace has a fixed inode number.</summary>
    private const string Initial = "user:[4026531837]";

    private static readonly Lazy<bool> s_forbidsPayloadWrites = new(() => IsNested && IsPayloadWriteForbidden());

    /// <summary>Current kernels allow nftables rules that change a packet only in the initial user namespace.</summary>
    public static bool ForbidsPayloadWrites => s_forbidsPayloadWrites.Value;

    private static bool IsNested => new FileInfo("/proc/self/ns/user").LinkTarget is not (null or Initial);

    private static bool IsPayloadWriteForbidden()
    {
        try
        {
            using NetworkNamespace scratch = NamespaceFile.CreateUnmounted();
            NftablesRunner.Run("table ip probe { chain probe { udp sport set 1; }; }", scratch);
            return false;
        }
        catch (IOException refusal)
        {
            // Any other error also hits the real tables, whose problems report it.
            return refusal is NftablesException { Errno: int errno } && errno == LibC.EPERM;
        }
    }
}
