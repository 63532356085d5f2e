using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

/// <summary>Whether MeshNet can work on this system at all.</summary>
public static class Platform
{
    /// <summary>
    /// Every nftables rule is compiled after close_range(2), which came with Linux 5.9. The fast path's helpers
    /// bpf_redirect_peer and bpf_redirect_neigh came with 5.10.
    /// </summary>
    private static readonly Version s_kernelMin = new(5, 10);

    /// <summary>The kernel's version comes first, because the test of the user namespace needs nftables.</summary>
    public static Problem? Problem => KernelProblem(Environment.OSVersion.Version) ?? NamespaceProblem;

    private static Problem? NamespaceProblem =>
        UserNamespace.ForbidsPayloadWrites ? DaemonProblems.InUserNamespace.Raise("") : null;

    public static Problem? KernelProblem(Version kernel) => kernel < s_kernelMin
        ? DaemonProblems.KernelTooOld.Raise("", (version: kernel.ToString(2), minimum: s_kernelMin.ToString()))
        : null;
}
