namespace MeshNet.Node.Tests.Reference;

/// <summary>
/// The limits that users can reach, as Markdown. Each is a constant whose doc comment has <c>&lt;limit of="SECTION" beyond="what happens"&gt;What&lt;/limit&gt;</c>.
/// </summary>
internal static class LimitsReference
{
    public static string Of() => string.Join(
        "\n\n",
        DocComments.Constants("limit")
            .GroupBy(
                limit => limit.Tag.Attribute("of")!.Value,
                limit => new[] { DocComments.Markdown(limit.Tag), string.Create(CultureInfo.InvariantCulture, $"{limit.Value:N0}"), limit.Tag.Attribute("beyond")!.Value })
            .OrderBy(section => section.Key, StringComparer.Ordinal)
            .Select(section => $"## {section.Key}\n\n{ReferencePage.Table(["What", "Limit", "Beyond it"], section)}"));
}
