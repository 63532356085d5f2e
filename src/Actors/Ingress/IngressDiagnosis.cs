using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>Says why an ingress port may not work, as problems and as findings for <c>ingress ls</c>.</summary>
internal sealed class IngressDiagnosis(MeshView view, LocalBackends backends, ImmutableArray<KernelFault> faults)
{
    private string? RulesError =>
        faults.FirstOrDefault(fault => fault is { Object: KernelObject.Rules, Key: not IIngressKernel.Ipv6Rules })
            ?.Message;

    public IEnumerable<Problem> ProblemsOf(IngressService service)
    {
        string port = service.Place;
        foreach (Problem problem in service.Members.SelectMany(member => ProblemsOf(member, port)))
        {
            yield return problem;
        }

        foreach (string name in service.Members.Any(member => member.Host == view.Self) ? service.Hosts ?? [] : [])
        {
            if (!view.Nodes.Values.Any(host => IngressService.IsNamed(host, name)) && view.EdgeNamed(name) is null)
            {
                yield return IngressProblems.UnknownHost.Raise($"{port} {name}", (port, service.Name, name));
            }
        }

        foreach (IngressMember member in service.Members.Where(member => member.Host == view.Self))
        {
            if (!member.ClosedOn.IsEmpty)
            {
                string container = member.Endpoint.Name;
                string hosts = Printable.List([.. member.ClosedOn.Select(host => host.Name)]);
                yield return IngressProblems.NotPublic.Raise(
                    $"{container} {port}", (port, container, hosts, member.EntryForPublicHosts(view)));
            }

            bool hasSecondHops = view.Edges.Where(member.AsksFor).Any(edge => edge.Hosts.Length > 1);
            if (hasSecondHops && !service.TakesSecondHops(member, view))
            {
                string name = member.Endpoint.Name;
                yield return IngressProblems.EdgesDiffer.Raise($"{name} {port}", (name, port, service.Name));
            }
        }

        foreach (IngressMember loser in service.Losers.Where(loser => loser.Host == view.Self))
        {
            string name = loser.Endpoint.Name;
            yield return loser.Port.Ports == service.Ports
                ? IngressProblems.PortConflict.Raise(name, (port, name, service.Name))
                : IngressProblems.Overlap.Raise(name, (loser.Port.Place, name, port, service.Name));
        }
    }

    /// <summary>Adds what is known about the containers that this host's connections may go to.</summary>
    public IngressPortStatus WithFindings(IngressPortStatus port, MembershipView? members)
    {
        NodeRecord? self = view.Nodes.GetValueOrDefault(view.Self);
        IEnumerable<IngressMember> asking = port.Service.Members.Where(member => member.AsksFor(self));
        IngressMember[] used =
        [
            .. port.Route.Exclusion is null ? Used(asking, port.Route.Targets) : [],
            .. from edge in view.Edges
               join entry in port.Route.Entries on edge.PeerAddress equals entry.Peer
               from member in Used(port.Service.MembersFor(edge, view), entry.Targets)
               select member,
        ];
        return port with
        {
            AreHostsSilent = used.All(member => member.Host != view.Self && IsSilent(member)),
            RulesError = RulesError,
            Answer = IngressService.Answer([.. port.Route.Exclusion is null ? asking : port.Service.Members], view),
            Findings =
            [
                .. from member in used
                   let found = FindingOf(member)
                   where found is not null
                   select (member, found),
            ],
        };

        IEnumerable<IngressMember> Used(IEnumerable<IngressMember> candidates, ValueArray<IngressTarget> targets)
        {
            bool isHere = targets.Any(target => target.IsHere);
            return IngressService.Eligible([.. candidates], view)
                .Where(member => isHere ? backends.PlaceOf(member)?.Address is not null : member.Host != view.Self)
                .GroupBy(member => (member.Endpoint.IsOnDeadHost, !member.IsHealthy, IsSilent(member)))
                .OrderBy(group => group.Key)
                .Take(1)
                .SelectMany(best => best);
        }

        // A suspect host still gets connections, but nothing shows that they work.
        bool IsSilent(IngressMember member) => member.Endpoint.IsOnDeadHost
            || members?.Members.GetValueOrDefault(member.Host) is { Status: not MemberStatus.Alive };
    }

    /// <summary>What the other hosts must know about a container of this host.</summary>
    public IngressFinding? ReportOn(IngressMember member) => RulesError is null
        ? FindingOf(member)
        : new(member.Port.Ports, member.Container.Id, IngressVerdict.Broken, "is on a host that lacks its rules");

    private IngressFinding? FindingOf(IngressMember member)
    {
        if (backends.PlaceOf(member) is { Address: null } lost)
        {
            return new(member.Port.Ports, member.Container.Id, IngressVerdict.Broken, lost.Error);
        }

        ImmutableArray<IngressFinding>? known = member.Host == view.Self
            ? backends.PlaceOf(member)?.Findings
            : view.Ingress.GetValueOrDefault(member.Host)?.Findings;
        return known?.FirstOrDefault(one => one.Ports == member.Port.Ports && one.ContainerId == member.Container.Id);
    }

    private IEnumerable<Problem> ProblemsOf(IngressMember member, string port)
    {
        string name = member.Endpoint.Name;
        IngressLocation? place = backends.PlaceOf(member);
        if (place is { Address: null })
        {
            yield return IngressProblems.ContainerUnreachable.Raise(name, (port, name, place.Error));
        }
        else if (place is { MayReplyInClear: true })
        {
            yield return IngressProblems.RepliesUnguarded.Raise(name, name);
        }

        if (member.IsHealthy && place?.Address is not null
            && FindingOf(member) is { Verdict: not IngressVerdict.Unverified } finding)
        {
            yield return IngressProblems.Of(finding, name);
        }
    }
}
