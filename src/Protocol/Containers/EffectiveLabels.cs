using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// Turns the labels that Docker reports into those that MeshNet obeys: an image's labels open nothing (I19), and a
/// misspelt restriction allows nothing. Further keys record what was changed. Forging one can only restrict.
/// </summary>
public static class EffectiveLabels
{
    /// <summary>Begins the key that has the value of a label from the image.</summary>
    public const string Inherited = "inherited:";

    /// <summary>Begins the key whose value is the misspelling of a label.</summary>
    public const string Misspelt = "misspelt:";

    /// <summary>The image has been removed, so any label may have come from it.</summary>
    public const string ImageUnknown = "unknown:image";

    private static readonly string[] s_proxies = [ProxyLabels.Traefik, ProxyLabels.Caddy];

    /// <summary>The restrictions, each with its value that allows nothing.</summary>
    private static readonly (string Label, string Closed)[] s_restrictions =
        [(EgressList.Label, "none"), (AllowLabel.Name, "")];

    /// <summary>False if no label can open anything or name a service, so that the image need not be read.</summary>
    public static bool NeedImage(LabelMap labels) => labels.ContainsKey(ComposeNames.ProjectLabel)
        || labels.Keys.Any(key => LabelNames.IsOurs(key) || s_proxies.Contains(ProxyLabels.ProxyOf(key)));

    /// <param name="image">The labels of the container's image; null if they cannot be read any more.</param>
    public static LabelMap Of(LabelMap labels, LabelMap? image)
    {
        labels = ComposeNames.WithoutInherited(labels, image);

        // Docker merges both sets, so a label that the operator repeats word for word counts as the image's.
        string[] inherited = [.. labels.Keys.Where(key => image?.Contains(new(key, labels[key])) != false)];
        LabelMap own = labels.RemoveRange(inherited);
        if (SwitchLabel.Read(own, EngineNames.TrustImageLabel) == true)
        {
            return CloseMisspelt(labels, labels);
        }

        LabelMap effective = image is null ? labels.SetItem(ImageUnknown, "") : labels;
        foreach (string key in inherited.Where(LabelNames.IsOurs))
        {
            effective = effective.SetItem(Inherited + key, labels[key]);
            effective = AppliesFromImage(key) ? effective : effective.Remove(key);
        }

        foreach (string proxy in s_proxies.Where(proxy => HasLabelOf(labels, proxy) && !HasLabelOf(own, proxy)))
        {
            effective = ProxyLabels.Withhold(effective, proxy);
            effective = ProxyLabels.IsDisabled(labels, proxy) ? effective : effective.SetItem(Inherited + proxy, "");
        }

        return CloseMisspelt(effective, image is null ? labels : own);
    }

    public static bool IsInherited(LabelMap labels, string label) => labels.ContainsKey(Inherited + label);

    /// <summary>The labels that have a key with this prefix, and that key's values.</summary>
    public static IEnumerable<(string Label, string Value)> Marked(LabelMap labels, string prefix) =>
        from label in labels
        where label.Key.StartsWith(prefix, StringComparison.Ordinal)
        select (label.Key[prefix.Length..], label.Value);

    /// <summary>A container's policy on a network. Where that is closed, an image's rules would open it.</summary>
    /// <returns>Null if the container has none there.</returns>
    public static ImmutableArray<AllowRule>? PolicyOf(LabelMap labels, bool isNetworkClosed)
    {
        bool isIgnored = isNetworkClosed && IsInherited(labels, AllowLabel.Name);
        return !isIgnored && labels.TryGetValue(AllowLabel.Name, out string? text) ? AllowLabel.Read(text).Rules : null;
    }

    /// <inheritdoc cref="PolicyOf(LabelMap, bool)"/>
    public static ImmutableArray<AllowRule>? PolicyOf(LabelMap labels, NetworkRecord? network) =>
        PolicyOf(labels, network is null || NetworkPolicy.IsClosed(network.Options, network.Labels));

    private static bool AppliesFromImage(string label) =>
        label is EgressList.Label or AllowLabel.Name or WatchLabel.Name or EngineNames.SeparateDataLabel;

    private static bool HasLabelOf(LabelMap labels, string proxy) =>
        labels.Keys.Any(key => ProxyLabels.ProxyOf(key) == proxy);

    /// <param name="given">The labels that the operator may have written.</param>
    private static LabelMap CloseMisspelt(LabelMap labels, LabelMap given)
    {
        foreach ((string label, string closed) in s_restrictions.Where(one => !given.ContainsKey(one.Label)))
        {
            if (given.Keys.FirstOrDefault(key => LabelSpelling.Means(key, label)) is { } wrong)
            {
                bool hasAddress = label == AllowLabel.Name && AllowAddress.IsMeant(given[wrong]);
                labels = labels.RemoveRange([wrong, Inherited + label]);
                labels = labels.SetItem(label, hasAddress ? $"{AllowAddress.Nobody}" : closed);
                labels = labels.SetItem(Misspelt + label, wrong);
            }
        }

        return labels;
    }
}
