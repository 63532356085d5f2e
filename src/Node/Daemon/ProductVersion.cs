using System.Reflection;

namespace MeshNet.Node.Daemon;

/// <summary>The release and build, such as 0.2.0+4fdc1cb4; builds of different sources always differ.</summary>
public static class ProductVersion
{
    public static string Text { get; } =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0.0.0";
}
