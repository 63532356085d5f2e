using System.Text.RegularExpressions;
using MeshNet.Features;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Tests.Reference;

/// <summary>The registry of problems as Markdown, on several pages so that each stays short.</summary>
internal static partial class ProblemsReference
{
    public const string HostPage = "problems.md";

    private const string ContainerPage = "container-problems.md";
    private const string KernelPage = "data-path-problems.md";
    private const string NoticePage = "notices.md";
    private const string DoctorPage = "doctor-problems.md";
    private const string TracePage = "trace-problems.md";

    public static readonly string[] Pages = [HostPage, ContainerPage, KernelPage, NoticePage, DoctorPage, TracePage];

    public static string Of(string page) => string.Join(
        "\n\n",
        from feature in ProblemRegistry.Features
        let types = feature.Types.Where(type => PageOf(feature, type) == page).ToArray()
        where types.Length > 0
        select $"## {feature.Title}\n\n{string.Join("\n\n", types.Select(Entry))}");

    private static string PageOf(ProblemFeature feature, ProblemType type) => feature.Title switch
    {
        "Doctor" => DoctorPage,
        "Trace" => TracePage,
        _ when type.Severity == Severity.Notice => NoticePage,
        "Host and mesh" or "Bootstrap" or "Keys" or "Daemon" => HostPage,
        "Conflicts" or "Docker" or "DNS and virtual IPs" or "Ingress" or "Labels" or "Containers" or "Import"
            or "Services" => ContainerPage,
        _ => KernelPage,
    };

    private static string Entry(ProblemType type)
    {
        string message = ProblemExamples.Of(type) is { } example ? $"> For example: `{example}`" : $"> `{WithNames(type.Message)}`";
        string command = type.Remedy.Command.Length == 0 || type.Remedy.Command == "{command}" || type.Remedy.Advice.Contains(type.Remedy.Command, StringComparison.Ordinal) ? ""
            : $"{(type.Remedy.Inspects ? "To see more" : "To fix it")}: `{WithNames(type.Remedy.Command)}`";
        string advice = WithNames(type.Remedy.Advice) is var steps && steps.Any(char.IsLower) ? $"To fix it: {steps}." : "";
        string help = InstalledPage().Replace($"{type.Help} {advice}".Trim(), page => $"[{page.Groups["name"].Value}](../{page.Groups["path"]})");
        string[] parts = [$"**{type.Code}** ({type.Severity.ToString().ToLowerInvariant()}{DelayOf(type)})", message, $"{help} {command}".Trim()];
        return string.Join("\n\n", parts.Where(part => part.Length > 0));
    }

    /// <summary>A placeholder that directly follows a word or another placeholder stands for an optional clause.</summary>
    private static string WithNames(string template) => Placeholder().Replace(
        template,
        name => name.Index > 0 && template[name.Index - 1] is var before && (before == '}' || char.IsLetter(before)) ? "[…]" : name.Groups["name"].Value.ToUpperInvariant());

    private static string DelayOf(ProblemType type) => type.Delay > TimeSpan.Zero ? $", after {type.Delay.TotalSeconds} s" : "";

    [GeneratedRegex(@"\{(?<name>\w+)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"/usr/share/doc/meshnet/docs/(?<path>\w+/(?<name>[\w-]+)\.md)")]
    private static partial Regex InstalledPage();
}
