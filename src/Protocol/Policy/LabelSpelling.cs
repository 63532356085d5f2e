using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Policy;

/// <summary>Recognises misspelt labels, so that a restriction which cannot be read fails closed.</summary>
public static class LabelSpelling
{
    private const int EditsMax = 2;

    /// <summary>The two restrictions, which win a tie, and the labels that are spelt nearly like them.</summary>
    private static readonly string[] s_similar =
        [EgressList.Label, AllowLabel.Name, "meshnet.ingress", "meshnet.alias"];

    /// <summary>The label that a key such as MESHNET_EGRESS, mesnet.allow or com.meshnet.allow stands for.</summary>
    /// <returns>Null if it is near none.</returns>
    public static string? FindMeant(string key, IEnumerable<string> labels)
    {
        string text = NameComparer.Fold(key).Trim();
        return labels.Where(label => IsNear(text, label)).MinBy(label => Spelling.Distance(text, label));
    }

    /// <summary>Whether a key stands for <c>meshnet.egress</c> or <c>meshnet.allow</c>, whichever is given.</summary>
    public static bool Means(string key, string restriction) => FindMeant(key, s_similar) == restriction;

    /// <returns>The network's label that names a restriction, which only options and containers can have.</returns>
    public static string? FindOnNetwork(IEnumerable<string> keys, string restriction) =>
        keys.FirstOrDefault(key => Means(key, restriction) || $"meshnet.{key}" == restriction);

    private static bool IsNear(string text, string label) =>
        text.StartsWith(label, StringComparison.Ordinal)
        || text.EndsWith($".{label}", StringComparison.Ordinal)
        || (Math.Abs(text.Length - label.Length) <= EditsMax && Spelling.Distance(text, label) <= EditsMax);
}
