using System.Runtime.CompilerServices;

[assembly: DisableRuntimeMarshalling]
[assembly: InternalsVisibleTo("MeshNet.Linux.Tests")]
[assembly: InternalsVisibleTo("MeshNet.Micro")]
[assembly: InternalsVisibleTo("MeshNet.Node.Tests")]
