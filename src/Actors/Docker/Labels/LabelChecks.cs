using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>Finds the labels that do not do what their author must have meant.</summary>
public static class LabelChecks
{
    /// <summary>A name gives a container that service's clients, and what allow rules grant the service.</summary>
    private static readonly ImmutableArray<string> s_opening =
    [
        EngineNames.IngressLabel, EngineNames.ServiceLabel, EngineNames.NetworkLabel, EngineNames.PublishLabel,
        EngineNames.AliasLabel, EngineNames.AliasesLabel,
    ];

    /// <param name="stackOwner">The container whose network stack this one shares; null if it has its own.</param>
    public static IEnumerable<Problem> Of(EngineContainerDetails container, bool isOnMesh, string? stackOwner)
    {
        IEnumerable<Problem> problems = Misplaced(container).Concat(Invalid(container.Name, container.Labels));
        return isOnMesh ? problems : problems.Concat(WithoutNetwork(container, stackOwner));
    }

    public static IEnumerable<Problem> OfNetwork(NetworkRecord network) =>
        from key in network.Labels.Keys
        let meant = key == DriverOption.Egress.Name ? EgressList.Label : LabelNames.FindMeant(key)
        where IsAboutAccess(meant)
        let place = meant == EgressList.Label
            ? "use the option '-o egress=LIST', or driver_opts in Compose"
            : $"give its containers the label {meant}"
        select PolicyProblems.LabelOnNetwork.Raise($"{network.Name} {meant}", (network.Name, key, place));

    /// <summary>The labels that open what the network alone would not, or that change the exit host.</summary>
    public static IEnumerable<string> Loosening(ImmutableSortedDictionary<string, string> labels, NetworkRecord network)
    {
        bool isAttachedByLabel = labels.ContainsKey(EngineNames.NetworkLabel);
        foreach (string label in s_opening.Where(one => labels.GetValueOrDefault(one, "").Trim().Length > 0))
        {
            if (isAttachedByLabel || !LabelNames.IsForJoining(label))
            {
                yield return label;
            }
        }

        EgressList own = AccessLabels.Of(labels).Egress ?? EgressList.None;
        bool hasExits = own.Rules.Any(rule => rule.Exits.Length > 0);
        if (EgressContainer.ListOf(network) is { } limit ? !own.IsWithin(limit) : hasExits)
        {
            yield return EgressList.Label;
        }

        string allow = labels.GetValueOrDefault(EngineNames.AllowLabel, "");
        if (!network.DriverOptions.Icc && !AllowLabel.Read(allow).Rules.IsEmpty)
        {
            yield return EngineNames.AllowLabel;
        }
    }

    private static bool IsAboutAccess(string? label) =>
        label is EgressList.Label or EngineNames.AllowLabel or EngineNames.IngressLabel or WatchLabel.Name;

    private static Problem Ignored(string container, string key, string reason) =>
        LabelProblems.Ignored.Raise($"{container} {key}", (container, reason));

    /// <summary><see cref="LabelReader"/> reports the unknown keys that begin with "meshnet.".</summary>
    private static IEnumerable<Problem> Misplaced(EngineContainerDetails container) =>
        from given in container.Labels.Keys.Where(key => !LabelNames.IsOurs(key))
            .Select(key => (Kind: "label", Key: key))
            .Concat(container.VariableNames.Select(key => (Kind: "environment variable", Key: key)))
        let meant = LabelNames.FindMeant(given.Key)
        where IsAboutAccess(meant) && !container.Labels.ContainsKey(meant)
        let reason = $"the {given.Kind} {given.Key} does nothing: did you mean the label {meant}?"
        select Ignored(container.Name, meant, reason);

    private static IEnumerable<Problem> Invalid(string name, ImmutableSortedDictionary<string, string> labels)
    {
        string allow = labels.GetValueOrDefault(EngineNames.AllowLabel, "");
        string? ingress = labels.GetValueOrDefault(EngineNames.IngressLabel);
        (string Label, string? Reason)[] errors =
        [
            (EngineNames.AllowLabel, AllowLabel.Read(allow).Problem),
            (EngineNames.IngressLabel, ingress is null ? null : IngressLabel.Read(ingress).Problem),
            (EngineNames.VipLabel, VirtualIpLabel.Read(labels).Error),
            (WatchLabel.Name, SwitchError(labels, WatchLabel.Name)),
            (EngineNames.SeparateDataLabel, SwitchError(labels, EngineNames.SeparateDataLabel)),
        ];
        foreach ((string label, string? reason) in errors.Where(one => one.Reason is not null))
        {
            yield return LabelProblems.EntryIgnored.Raise($"{name} {label}", (name, label, reason!));
        }

        if (AllowLabel.FindStrayPort(allow) is { } port)
        {
            yield return LabelProblems.OpenToAll.Raise(name, (name, port));
        }
    }

    private static string? SwitchError(ImmutableSortedDictionary<string, string> labels, string label) =>
        SwitchLabel.Read(labels, label) is null ? "is neither true nor false, and is ignored" : null;

    private static IEnumerable<Problem> WithoutNetwork(EngineContainerDetails container, string? stackOwner)
    {
        string name = container.Name;
        string why = stackOwner is null
            ? "it has no mesh network of its own"
            : $"it shares the network stack of container {stackOwner}, which needs the label instead";
        bool isIsolated = container.NetworkMode == EngineNames.NoneMode;

        // That label only ends a notice, which a container without a mesh network never gets.
        foreach (string label in container.Labels.Remove(EngineNames.SeparateDataLabel).Keys.Where(LabelNames.IsKnown))
        {
            if (label == EngineNames.IngressLabel && stackOwner is null)
            {
                yield return LabelProblems.IngressWithoutNetwork.Raise(name, name);
            }
            else if (label == EgressList.Label && !isIsolated)
            {
                yield return EgressProblems.NotEnforced.Raise(name, (name, why));
            }
            else if (stackOwner is null ? IsAboutAccess(label) && !isIsolated : !LabelNames.IsForJoining(label))
            {
                ProblemType<(string container, string reason)> type =
                    stackOwner is null ? LabelProblems.IgnoredWithoutNetwork : LabelProblems.Ignored;
                yield return type.Raise($"{name} {label}", (name, $"the label {label} does nothing, because {why}"));
            }
        }
    }
}
