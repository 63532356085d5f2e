using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>Finds the labels that do not do what their author must have meant.</summary>
public static class LabelChecks
{
    private static readonly string[] s_aboutAccess =
        [EgressList.Label, EngineNames.AllowLabel, EngineNames.IngressLabel, WatchLabel.Name];

    /// <summary>What it means for a container if one of these restrictions cannot be read.</summary>
    private static readonly SortedDictionary<string, string> s_closings = new(StringComparer.Ordinal)
    {
        [EgressList.Label] = "the container can connect to nothing outside",
        [EngineNames.AllowLabel] = "the container accepts no connections",
    };

    /// <param name="stackOwner">The container whose network stack this one shares; null if it has its own.</param>
    public static IEnumerable<Problem> Of(EngineContainerDetails container, bool isOnMesh, string? stackOwner)
    {
        IEnumerable<Problem> problems =
            [.. Misspelt(container), .. Misplaced(container), .. Invalid(container.Name, container.Labels)];
        return isOnMesh ? problems : problems.Concat(WithoutNetwork(container, stackOwner));
    }

    public static IEnumerable<Problem> OfNetwork(NetworkRecord network) =>
        from meant in s_aboutAccess
        let key = s_closings.ContainsKey(meant)
            ? LabelSpelling.FindOnNetwork(network.Labels.Keys, meant)
            : network.Labels.Keys.FirstOrDefault(one => LabelNames.FindMeant(one) == meant)
        where key is not null
        let effect = meant switch
        {
            EgressList.Label => "without the option '-o egress=LIST', or driver_opts in Compose, its containers can "
                + "connect to nothing outside",
            EngineNames.AllowLabel => $"its containers accept only what their own label {meant} allows",
            _ => $"give its containers the label {meant}",
        }
        select PolicyProblems.LabelOnNetwork.Raise($"{network.Name} {meant}", (network.Name, key, effect));

    /// <summary>Names the labels from a container's image that would have opened something.</summary>
    public static Problem? FindIgnored(EngineContainerDetails container, NetworkRecord[] networks)
    {
        ImmutableSortedDictionary<string, string> labels = container.Labels;
        string[] ignored =
        [
            .. from inherited in EffectiveLabels.Marked(labels, EffectiveLabels.Inherited)
               where WouldOpen(inherited.Label, inherited.Value, networks)
               select Printable.Shorten(Printable.Of(inherited.Label)),
        ];
        if (ignored.Length == 0 || labels.ContainsKey(EngineNames.TrustImageLabel))
        {
            return null;
        }

        ProblemType<(string container, string labels)> type =
            labels.ContainsKey(EffectiveLabels.ImageUnknown) ? LabelProblems.ImageRemoved : LabelProblems.FromImage;
        return type.Raise(container.Name, (container.Name, Printable.List(ignored)));
    }

    private static bool WouldOpen(string label, string value, NetworkRecord[] networks) => label switch
    {
        EgressList.Label =>
            networks.Any(network => IsWider(EgressList.Parse(value), NetworkPolicy.EgressListOf(network))),
        EngineNames.AllowLabel => !AllowLabel.Read(value).Rules.IsEmpty
            && networks.Any(network => NetworkPolicy.IsClosed(network.Options, network.Labels)),
        WatchLabel.Name or EngineNames.SeparateDataLabel or EngineNames.TrustImageLabel => false,
        EngineNames.NetworkLabel => true,
        _ => networks.Length > 0 && (LabelNames.IsKnown(label) || !LabelNames.IsOurs(label)),
    };

    private static bool IsWider(EgressList list, EgressList? limit) =>
        limit is null ? list.Rules.Any(rule => rule.Exits.Length > 0) : !list.IsWithin(limit);

    private static bool IsAboutAccess(string? label) => s_aboutAccess.Contains(label);

    private static IEnumerable<Problem> Misspelt(EngineContainerDetails container) =>
        from wrong in EffectiveLabels.Marked(container.Labels, EffectiveLabels.Misspelt)
        where s_closings.ContainsKey(wrong.Label)
        let reason = $"the label {wrong.Value} is not known, so {s_closings[wrong.Label]}: did you mean {wrong.Label}?"
        select Ignored(container.Name, wrong.Label, reason);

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
            (EngineNames.TrustImageLabel, SwitchError(labels, EngineNames.TrustImageLabel)),
        ];
        foreach ((string label, string? reason) in errors.Where(one => one.Reason is not null))
        {
            yield return LabelProblems.EntryIgnored.Raise($"{name} {label}", (name, label, reason!));
        }

        if (AllowLabel.FindDetachedPort(allow) is { } port)
        {
            yield return LabelProblems.PortOfSender.Raise(name, (name, port));
        }
    }

    private static string? SwitchError(ImmutableSortedDictionary<string, string> labels, string label) =>
        SwitchLabel.Read(labels, label) is null ? "is neither true nor false, and is ignored" : null;

    /// <returns>The container's rules if they have an address, which holds on Docker's own networks too.</returns>
    private static ImmutableArray<AllowRule>? FindGuarded(EngineContainerDetails container, string? stackOwner)
    {
        ImmutableArray<AllowRule> rules = AllowLabel.Read(container.Labels[AllowLabel.Name]).Rules;
        bool hasOwnStack = stackOwner is null && container.NetworkMode != "host";
        return hasOwnStack && OutsideRules.Of(rules) is not null ? rules : null;
    }

    private static IEnumerable<Problem> WithoutNetwork(EngineContainerDetails container, string? stackOwner)
    {
        string name = container.Name;
        string why = stackOwner is null
            ? "it has no mesh network of its own"
            : $"it shares the network stack of container {stackOwner}, which needs the label instead";
        bool isIsolated = container.NetworkMode == EngineNames.NoneMode;

        // These labels ask for nothing of a network.
        string[] harmless = [EngineNames.SeparateDataLabel, EngineNames.TrustImageLabel];
        foreach (string label in container.Labels.Keys.Except(harmless).Where(LabelNames.IsKnown))
        {
            if (label == EngineNames.IngressLabel && stackOwner is null)
            {
                yield return LabelProblems.IngressWithoutNetwork.Raise(name, name);
            }
            else if (label == EgressList.Label)
            {
                if (stackOwner is not null || container.NetworkMode == "host")
                {
                    yield return EgressProblems.NotEnforced.Raise(name, (name, why));
                }
            }
            else if (label == AllowLabel.Name && FindGuarded(container, stackOwner) is { } rules)
            {
                if (rules.Any(rule => rule.From.Length > 0 && !AllowAddress.IsIn(rule)))
                {
                    string reason = $"the names in the label {label} do nothing, because {why}";
                    yield return LabelProblems.IgnoredWithoutNetwork.Raise($"{name} {label}", (name, reason));
                }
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
