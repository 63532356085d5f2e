using System.Reflection;
using System.Xml.Linq;

namespace MeshNet.Node.Tests.Reference;

/// <summary>The doc comments of the product's assemblies, from the XML files that the compiler writes beside them.</summary>
internal static class DocComments
{
    /// <summary>By the compiler's id, such as <c>P:Namespace.Type.Property</c>.</summary>
    private static readonly ILookup<string, (Assembly Assembly, XElement Comment)> s_members = Product.Assemblies
        .SelectMany(assembly => XDocument.Load(Path.ChangeExtension(assembly.Location, "xml"), LoadOptions.PreserveWhitespace)
            .Descendants("member").Select(comment => (assembly, comment)))
        .ToLookup(member => member.comment.Attribute("name")!.Value);

    /// <summary>As Markdown; null if the member has none.</summary>
    public static string? Summary(string id) => s_members[id].Select(member => member.Comment).Elements("summary").Select(Markdown).FirstOrDefault();

    /// <summary>Every use of a tag on a constant, with the constant's value, in the order of their ids.</summary>
    public static IEnumerable<(XElement Tag, object Value)> Constants(string tag) =>
        from members in s_members.OrderBy(members => members.Key, StringComparer.Ordinal)
        from member in members
        from element in member.Comment.Elements(tag)
        select (element, ValueOf(member.Assembly, members.Key["F:".Length..]));

    public static string Markdown(XElement comment) => string.Join(' ', string.Concat(comment.Nodes().Select(node => node switch
    {
        XElement { IsEmpty: true } reference => $"`{reference.FirstAttribute!.Value.Split('(')[0].Split('.')[^1]}`",
        XElement code => $"`{code.Value}`",
        _ => ((XText)node).Value,
    })).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static object ValueOf(Assembly assembly, string constant)
    {
        int dot = constant.LastIndexOf('.');
        return assembly.GetType(constant[..dot])?.GetField(constant[(dot + 1)..], BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)?.GetRawConstantValue()
            ?? throw new InvalidOperationException($"{constant} is not a constant of a top-level type");
    }
}
