using MeshNet.Actors.Policy;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Policy;

/// <summary>Checks whether a client from outside the mesh may connect to a container's port.</summary>
public static class OutsideQuestion
{
    /// <param name="port">The container's own, not the host's.</param>
    /// <returns>For the first of a service's containers that refuses the client, or else for its first.</returns>
    /// <exception cref="ControlException">There is no such container, or no such port.</exception>
    public static PolicyAnswer Answer(MeshView view, IPAddress client, string to, string port)
    {
        PortRange wanted = TraceTarget.ParsePort(port);
        PolicyAnswer[] answers =
        [
            .. TraceSearch.FindContainer(view, to)
                .GroupBy(one => (one.Endpoint.Owner, one.Endpoint.Record.ContainerId))
                .Select(same => Answer(view, client, [.. same], wanted)),
        ];
        return answers.FirstOrDefault(answer => !answer.Allowed, answers[0]);
    }

    private static PolicyAnswer Answer(
        MeshView view, IPAddress client, (NetworkView Network, EndpointView Endpoint)[] attachments, PortRange port)
    {
        (NetworkView network, EndpointView called) = attachments[0];
        OutsideWay[] ways = [.. attachments.SelectMany(one => OutsideWay.Of(one.Network, one.Endpoint)).Distinct()];
        OutsideWay[] open = [.. ways.Where(way => way.Admits(client, port))];
        string name = TracePair.NameOf(called);
        string reason = open.Length > 0 ? WhyAllowed(name, client, port, open) : WhyRefused(called, client, port, ways);
        PolicyAnswer answer = new(
            network.Record.Name, $"{client}", name, $"{port.Protocol}/{port.First}", open.Length > 0, reason);
        bool isDryRun = view.AttributeOf(called.Owner, ConnectionsActor.HasHistory) == ConnectionsActor.DryRun;
        return isDryRun && !answer.Allowed && ways.Any(way => way.Leads(client, port))
            ? answer with { DryRun = true, Reason = reason + PolicyProblems.DryRunNote }
            : answer;
    }

    private static string WhyAllowed(string name, IPAddress client, PortRange port, OutsideWay[] open)
    {
        string why = open[0].Rules?.Find(client, port.Protocol, port.First) is { } rule
            ? $"{name} has the label {AllowLabel.Name} with '{rule}'"
            : $"no rule of {name} keeps addresses out";
        return $"{why}, and {name} has {Names(open)}";
    }

    private static string WhyRefused(EndpointView called, IPAddress client, PortRange port, OutsideWay[] ways)
    {
        string name = TracePair.NameOf(called);
        if (ways.Length == 0)
        {
            return $"{name} has no published port and no ingress port";
        }

        if (!ways.Any(way => way.Leads(client, port)))
        {
            return ways.Any(way => way.Ports?.Contains(port) == true)
                ? $"that port of {name} is published only at an address of the other IP version"
                : $"nothing leads from outside to that port of {name}, which has {Names(ways)}";
        }

        // Without an address in the label, only a routed network's policy refuses outsiders.
        OutsideRules rules = ways.Select(way => way.Rules).OfType<OutsideRules>().First();
        AllowRule[] allowing = [.. AllowAddress.Written(called.Record.Allow), AllowRule.Of($"{client}", port)];
        string label = ShellCommand.Quoted($"{AllowLabel.Name}={string.Join(", ", allowing)}");
        return $"from outside the mesh, {name} accepts {(rules.Rules.IsEmpty ? "" : "only ")}{rules}. "
            + $"To allow it, create {name} again with --label {label}";
    }

    private static string Names(IEnumerable<OutsideWay> ways) => Printable.List([.. ways.Select(way => way.Name)]);
}
