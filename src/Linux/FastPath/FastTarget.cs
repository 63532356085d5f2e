namespace MeshNet.Linux.FastPath;

/// <summary>Where <see cref="FastPathProgram"/> sends frames for a MAC.</summary>
/// <param name="IsClosed">The target is a local container with a network policy.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct FastTarget(int LinkIndex, bool IsClosed = false);
