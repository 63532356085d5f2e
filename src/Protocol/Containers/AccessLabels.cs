using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <summary>The labels that concern a container's connections.</summary>
public sealed record AccessLabels(EgressList? Egress, bool IsWatched, string Project)
{
    public string? Allow { get; init; }

    /// <summary>Null if it accepts every client from outside the mesh.</summary>
    public OutsideRules? Outside { get; init; }

    /// <summary>The key that was taken for a misspelt <c>meshnet.egress</c>, if any.</summary>
    public string? MisspeltEgress { get; init; }

    /// <summary>The list is the image's, so it narrows those of the networks instead of replacing them.</summary>
    public bool IsEgressInherited { get; init; }

    public static OutsideRules? OutsideOf(ImmutableSortedDictionary<string, string> labels) =>
        labels.GetValueOrDefault(EngineNames.AllowLabel) is { } text
            ? OutsideRules.Of(AllowLabel.Read(text).Rules)
            : null;

    public static AccessLabels Of(ImmutableSortedDictionary<string, string> labels)
    {
        bool isInherited = EffectiveLabels.IsInherited(labels, EgressList.Label);
        EgressList? list = labels.TryGetValue(EgressList.Label, out string? text) ? EgressList.Parse(text) : null;
        if (isInherited && list is not null)
        {
            // An exit host leads to places that the container could not reach without the label.
            list = list with { Rules = [.. list.Rules.Where(rule => rule.Exits.Length == 0)] };
        }

        return new(list, WatchLabel.Read(labels) == true, labels.GetValueOrDefault(ComposeNames.ProjectLabel, ""))
        {
            Allow = labels.GetValueOrDefault(EngineNames.AllowLabel),
            Outside = OutsideOf(labels),
            MisspeltEgress = labels.GetValueOrDefault(EffectiveLabels.Misspelt + EgressList.Label),
            IsEgressInherited = isInherited,
        };
    }
}
