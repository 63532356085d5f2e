using System.Text.RegularExpressions;
using MeshNet.Node.Health;

namespace MeshNet.Node.Tests.Reference;

/// <summary>The registry of problems as Markdown, on several pages so that each stays short.</summary>
internal static partial class ProblemsReference
{
    public const string HostPage = "problems.md";

    private const string ContainerPage = "container-problems.md";
    private const string KernelPage = "data-path-problems.md";
    private const string NoticePage = "notices.md";

    public static readonly string[] Pages = [HostPage, ContainerPage, KernelPage, NoticePage];

    public static string Of(string page) => string.Join(
        "\n\n",
        from feature in ProblemRegistry.Features
        let types = feature.Types.Where(type => PageOf(feature, type) == page).ToArray()
        where types.Length > 0
        select $"## {feature.Title}\n\n{string.Join("\n\n", types.Select(Entry))}");

    private static string PageOf(ProblemFeature feature, ProblemType type) => type.Severity == Severity.Notice ? NoticePage : feature.Title switch
    {
        "Host and mesh" or "Bootstrap" or "Keys" or "Daemon" => HostPage,
        "Conflicts" or "Docker" or "DNS and virtual IPs" or "Ingress" or "Labels" or "Containers" => ContainerPage,
        _ => KernelPage,
    };

    /// <summary>Status prints the code beside the whole message, so its beginning is enough to recognise it by.</summary>
    private static string Entry(ProblemType type)
    {
        string severity = type.Severity == Severity.Notice ? "" : $" ({type.Severity.ToString().ToLowerInvariant()}{DelayOf(type)})";
        string message = WithNames(type.Message);
        string beginning = Beginning().Match(message).Value;
        string quoted = !message.Any(char.IsLower) ? "" : $" `{beginning}{(beginning.Length < message.Length ? " …" : "")}`.";
        string remedy = type.Remedy.Length == 0 ? "" : $" Command: `{WithNames(type.Remedy)}`";
        return $"**{type.Code}**{severity}:{quoted} {InstalledPage().Replace(type.Help, page => $"[{page.Groups["name"].Value}](../{page.Groups["path"]})")}{remedy}";
    }

    /// <summary>A placeholder that directly follows a word or another placeholder stands for an optional clause.</summary>
    private static string WithNames(string template) => Placeholder().Replace(
        template,
        name => name.Index > 0 && template[name.Index - 1] is var before && (before == '}' || char.IsLetter(before)) ? "[…]" : name.Groups["name"].Value.ToUpperInvariant());

    private static string DelayOf(ProblemType type) => type.Delay > TimeSpan.Zero ? $", after {type.Delay.TotalSeconds} s" : "";

    [GeneratedRegex(@"\{(?<name>\w+)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^.{1,150}(?= |$)")]
    private static partial Regex Beginning();

    [GeneratedRegex(@"/usr/share/doc/meshnet/docs/(?<path>\w+/(?<name>[\w-]+)\.md)")]
    private static partial Regex InstalledPage();
}
