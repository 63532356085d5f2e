using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Tests.WireGuard;

/// <summary>A test that needs root and a WireGuard, by each that this machine has.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class WireGuardTheoryAttribute : TheoryAttribute
{
    public WireGuardTheoryAttribute() => Skip = Privilege.Missing ?? (Backends.All.Count == 0 ? new ProgramWireGuard().FindError() : null);
}

/// <summary>Kernels without WireGuard have the program alone.</summary>
public sealed class Backends : TheoryData<string>
{
    private static readonly IWireGuard[] s_known = [new KernelWireGuard(), new ProgramWireGuard()];

    public static IReadOnlyList<string> All { get; } = [.. s_known.Where(one => one.FindError() is null).Select(NameOf)];

    public Backends() => AddRange([.. All]);

    public static IWireGuard Open(string name) => s_known.Single(one => NameOf(one) == name);

    private static string NameOf(IWireGuard one) => one.GetType().Name;
}
