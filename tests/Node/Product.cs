using System.Reflection;
using MeshNet.Architecture.Tests;

namespace MeshNet.Node.Tests;

internal static class Product
{
    /// <summary>The program and all the projects that it is built from.</summary>
    public static Assembly[] Assemblies { get; } =
        [.. Repository.Projects.Select(project => Assembly.Load(project == "Node" ? "meshnet" : $"MeshNet.{project}"))];
}
