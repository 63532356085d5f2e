using System.Reflection;

namespace MeshNet.Contracts;

/// <summary>The release and build, such as 0.2.0+4fdc1cb4; builds of different sources always differ.</summary>
public static class ProductVersion
{
    public static string Text { get; } =
        Program.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0.0.0";

    /// <summary>Only the program's assembly names the build. A test host gets the release alone.</summary>
    private static Assembly Program => Assembly.GetEntryAssembly() is { } entry && entry.GetName().Name == "meshnet"
        ? entry
        : typeof(ProductVersion).Assembly;
}
