using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>The outside lookups of a container with an egress list (docs/internals/design/egress.md).</summary>
internal sealed partial class SandboxResolver
{
    private volatile bool _hasLinkRules;

    /// <summary>Completes when the sandbox's rules let a query for the name reach Docker's resolver.</summary>
    public Func<string, Task> AdmitToEngine { get; init; } = _ => Task.CompletedTask;

    public Func<ImmutableArray<string>> ReadSearchDomains { get; init; } = () => [];

    /// <summary>Waits for what decides a lookup's path, and has a refusal recorded.</summary>
    private async Task<ExternalLookup> DescribeAsync(string name, bool isDiagnosis)
    {
        ExternalLookup lookup = new(name, await ReachabilityAsync());
        if (_table.Lookups is { IsPending: true })
        {
            Task timeout = Task.Delay(settings.UpstreamTimeout, stopping);
            await WaitWhileAsync(table => table.Lookups is { IsPending: true }, timeout);
        }

        if (_table.Lookups is not { } rules)
        {
            return lookup;
        }

        lookup = lookup with { Rules = rules, IsNeighbour = await IsNeighbourAsync(name, rules) };
        if (lookup.MayBeAlias)
        {
            bool countsRefusal = !isDiagnosis && !LookupRules.AllowsAnyName(rules.List) && !IsSearchAttempt(name);
            lookup = lookup with { IsAlias = await AskObserverAsync(name, countsRefusal) };
        }
        else if (rules is { IsPending: false, ExitServers: not null } && !lookup.IsNeighbour && !_hasLinkRules)
        {
            // A query on a link that has no rules yet would be dropped.
            await AskObserverAsync(name, countsRefusal: false);
            _hasLinkRules = true;
        }

        ContainerDns container = _table.Container;
        return lookup with { AreNeighboursPending = container.IsPending || container.AreLocalNamesPending };
    }

    /// <summary>Docker reports a neighbour a moment after its start, so an unknown short name waits for that.</summary>
    private async Task<bool> IsNeighbourAsync(string name, LookupRules rules)
    {
        await WaitForReportAsync(table => table.Container.IsPending);
        bool mayBeNew = rules.GuardsEngine && !name.Contains('.') && !_table.Container.LocalNetworks.IsEmpty;
        if (mayBeNew && !_table.HasLocal(name))
        {
            Task timeout = Task.Delay(settings.StartWait, stopping);
            await WaitWhileAsync(table => !table.HasLocal(name), timeout);
        }

        return _table.HasLocal(name);
    }

    /// <summary>Whether a resolver library has appended a search domain to a name that it also asks alone.</summary>
    private bool IsSearchAttempt(string name) => ReadSearchDomains()
        .Where(domain => name.EndsWith($".{domain}", StringComparison.Ordinal))
        .Select(domain => name[..^(domain.Length + 1)])
        .Any(asked => asked.Contains('.')
            || _table.HasLocal(asked)
            || _table.Find(new(asked, DnsType.A, DnsClass.Internet)).Kind != NameAnswerKind.Unknown);

    private async Task<bool> AskObserverAsync(string name, bool countsRefusal) =>
        FindObserver() is { } observer && await _observed.AskAsync(observer, name, countsRefusal);

    /// <summary>Docker's resolver would forward other types. The guard cannot read TCP, so UDP is used.</summary>
    private async Task<byte[]?> AskForNeighbourAsync(byte[] message, DnsQuestion question)
    {
        bool isReverse = ReverseName.Read(question.Name.Span) is not null;
        if (isReverse ? question.Type != DnsType.Ptr : question.Type is not (DnsType.A or DnsType.Aaaa))
        {
            return Empty(message, NameAnswer.NoData);
        }

        await AdmitToEngine($"{question.Name}").WaitAsync(settings.UpstreamTimeout, stopping);
        return await AskEngineAsync(message, DnsTransport.Datagram);
    }

    /// <summary>The query is the container's own traffic, so its link's rules send it to the exit.</summary>
    private Task<byte[]?> AskThroughExitAsync(byte[] message, DnsTransport transport) =>
        Chosen!.AskAsync(Chosen.ThroughExit(_table), message, transport, stopping);

    /// <summary>
    /// The container can forge whatever passes its namespace or its networks, so only an answer to the host opens
    /// addresses. The host's servers must confirm the public addresses that a server on such a network gives.
    /// </summary>
    private async Task<(byte[]? Reply, bool Opens)> AskForListedAsync(byte[] message, DnsTransport transport)
    {
        ImmutableArray<IPAddress> servers = ChosenAddresses;
        if (!servers.IsEmpty && Chosen!.AreBeyondReach(servers, _table))
        {
            return (await Chosen.AskFromHostAsync(servers, message, transport, stopping), true);
        }

        byte[]? own = servers.IsEmpty
            ? null
            : await Chosen!.AskAsync(servers, message, transport, stopping);
        if (IsAnswer(own) && DnsLookup.Read(own)?.Addresses.Any(one => EgressRule.IsPublic(one, [])) != true)
        {
            return (own, false);
        }

        byte[]? confirmed = await upstreams!.AskAsync(message, transport, stopping);
        return IsAnswer(own) && DnsLookup.Read(confirmed) is null ? (own, false) : (confirmed, true);
    }
}
