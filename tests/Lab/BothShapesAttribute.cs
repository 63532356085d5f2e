using System.Reflection;
using Xunit.Sdk;

namespace MeshNet.Lab.Tests;

/// <summary>
/// Gives about half of a class's tests single-interface networks. A test's name decides, so it has the same shape in
/// every run. A test that needs one shape sets the option <c>single-interface</c> itself.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class BothShapesAttribute : BeforeAfterTestAttribute
{
    private static readonly AsyncLocal<bool> s_hasOneInterface = new();
    private static readonly string[] s_decisiveOptions = ["single-interface", "mode=routed", "spoofing=allow"];

    /// <summary>Adds the running test's shape to the options of <c>docker network create</c>.</summary>
    public static string[] Deal(string[] options)
    {
        bool isDecided = options.Any(option => s_decisiveOptions.Any(option.Contains));
        return s_hasOneInterface.Value && !isDecided ? [.. options, "-o", "single-interface=true"] : options;
    }

    public override void Before(MethodInfo methodUnderTest) =>
        s_hasOneInterface.Value = int.IsOddInteger(methodUnderTest.Name.Sum(letter => letter));
}
