namespace MeshNet.Linux.FastPath;

/// <summary>Where <see cref="FastPathProgram"/> sends what is for a MAC.</summary>
/// <param name="IsClosed">It is a container of this host that does not let in everything.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct FastTarget(int LinkIndex, bool IsClosed = false);
