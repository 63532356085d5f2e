using MeshNet.Actors.Policy;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Services;

namespace MeshNet.Features.Policy;

/// <summary>Checks whether a container may connect to another's port, and by which rule. Any host can answer from its replica.</summary>
public static class PolicyQuestion
{
    /// <param name="port">"tcp/5432", "53/udp" or "5432".</param>
    /// <exception cref="ControlException">There is no such pair of containers, or no such port.</exception>
    public static PolicyAnswer Answer(MeshView view, string from, string to, string port)
    {
        if (PortRange.ParseLabel(port) is not { Count: 1 } wanted)
        {
            throw ControlException.BadRequest($"'{port}' is not a port: write it like 5432 or 53/udp");
        }

        TracePair[] pairs = TraceSearch.FindAll(view, from, to);
        TracePair[] denied =
        [
            .. from same in pairs.GroupBy(pair => pair.Network.Id)
               let policy = new NetworkPolicy(same.First().Network)
               from pair in same
               where !policy.Allows(pair.From, pair.To, wanted.Protocol, wanted.First)
               select pair,
        ];
        TracePair shown = denied.FirstOrDefault(pairs[0]);
        PolicyAnswer answer = Answer(view, shown, wanted);
        string place = $"on {TracePair.NameOf(view, shown.To.Owner)} in network {answer.Network}";
        string share = denied.Length == 0 ? "all" : $"{denied.Length} of";
        string summary = $"that holds for {share} {pairs.Length} matching pairs. For one {place}, ";
        return pairs.Length == 1 ? answer : answer with { Reason = summary + answer.Reason };
    }

    private static PolicyAnswer Answer(MeshView view, TracePair pair, PortRange wanted)
    {
        (NetworkView network, EndpointView caller, EndpointView called) = pair;
        NetworkPolicy policy = new(network);
        AllowRule? rule = policy.RuleFor(caller, called, wanted.Protocol, wanted.First);
        bool isOpen = policy.Of(called) is null;
        string name = TracePair.NameOf(called);
        string place = string.Create(CultureInfo.InvariantCulture, $"{wanted.Protocol}/{wanted.First}");
        PolicyAnswer answer = new(
            network.Record.Name,
            TracePair.NameOf(caller),
            name,
            place,
            isOpen || rule is not null,
            rule is { } found ? $"{name} has the label {EngineNames.AllowLabel} with '{found}'"
                : isOpen ? $"{name} allows all traffic"
                : $"{Refusal(network, called, name)}{Unmatched(policy, called)}{Meaning(view, policy, pair)}"
                    + $". To allow it, create {name} again with "
                    + $"--label {ShellCommand.Quoted($"{EngineNames.AllowLabel}={string.Join(", ", Allowing())}")}");
        if (!Destinations.Allow(network, caller, called, wanted.Protocol, wanted.First))
        {
            string limits = Destinations.ToText(caller.Record.Client!.Destinations);
            string reason = $"client {answer.From} is limited to {limits}. To change that, remove it and add it again";
            return answer with { Allowed = false, Reason = reason };
        }

        if (policy.FollowsEgressLists(called))
        {
            string entry = $"{Ipv4.ToAddress(called.Address)} {place}";
            answer = answer with
            {
                Reason = answer.Allowed
                    ? $"no egress list of {answer.From} forbids it"
                    : $"the egress list of {answer.From} lacks '{entry}'. Add that to its label {EgressList.Label}, "
                        + "or expose the network with --allow",
            };
        }

        bool isDryRun = view.AttributeOf(called.Owner, ConnectionsActor.HasHistory) == ConnectionsActor.DryRun;
        return isDryRun && !answer.Allowed
            ? answer with { DryRun = true, Reason = answer.Reason + PolicyProblems.DryRunNote }
            : answer;

        AllowRule[] Allowing() =>
            [.. called.Record.Allow ?? [], new(SenderName(policy, pair), wanted.Protocol, wanted.First)];
    }

    /// <summary>A service's name also covers its other replicas, and outlasts this container.</summary>
    private static string SenderName(NetworkPolicy policy, TracePair pair)
    {
        string service = policy.NameFor(pair.From, pair.To);
        return AllowLabel.CanName(service) ? service : TracePair.NameOf(pair.From);
    }

    /// <summary>Says why a rule does not admit a sender that has the rule's name.</summary>
    private static string Meaning(MeshView view, NetworkPolicy policy, TracePair pair) => (pair.To.Record.Allow ?? [])
        .Where(rule => NameIndex.PolicyNamesOf(pair.From).Contains(rule.From, NameComparer.Instance))
        .Select(rule => policy.Senders(rule.From, pair.To))
        .Where(meant => !meant.Members.Contains(pair.From.Id))
        .Select(meant => $" ({meant.Explain(view)})")
        .FirstOrDefault("");

    /// <summary>A mistyped sender is a valid rule, because that container may yet start.</summary>
    private static string Unmatched(NetworkPolicy policy, EndpointView called) =>
        policy.AbsentSenders(called) is [_, ..] names ? $" (not on the network now: {Printable.List(names)})" : "";

    private static string Refusal(NetworkView network, EndpointView called, string name) => called.Record.Allow switch
    {
        null when network.Record.DriverOptions.Icc =>
            $"network {network.Record.Name} has a policy's label, which closes it, and {name} has none of its own",
        null => $"network {network.Record.Name} has icc=false, and {name} has no label {EngineNames.AllowLabel}",
        _ when called.Record.Labels.Find(ContainerLabels.MisspeltAllow) is { } wrong =>
            $"{name} has the label {Printable.Of(wrong)}, which looks like a misspelt {EngineNames.AllowLabel} and so "
                + "allows nothing",
        { IsEmpty: true } => $"the label {EngineNames.AllowLabel} of {name} allows nothing",
        { } rules => $"the label {EngineNames.AllowLabel} of {name} allows only {string.Join(", ", rules)}",
    };
}
