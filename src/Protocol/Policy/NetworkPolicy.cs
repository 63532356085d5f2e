using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// One network's access policy: a pure function of the replica (R10). A container with allow rules denies everything else; with <c>icc=false</c>, a container
/// without rules denies all.
/// </summary>
public sealed class NetworkPolicy
{
    private readonly bool _icc;
    private readonly ServiceDirectory _senders;
    private readonly NetworkView _network;

    /// <summary>Null if no container of the network has an egress list.</summary>
    private readonly Lazy<ExposedHostRules?> _hosts;

    /// <param name="senders">The network's <see cref="ServiceDirectory.OfSenders"/>, if the caller keeps one.</param>
    public NetworkPolicy(NetworkView network, ServiceDirectory? senders = null)
    {
        _icc = !IsClosed(network.Record.Options, network.Record.Labels);
        _senders = senders ?? ServiceDirectory.OfSenders(network);
        _network = network;
        _hosts = new(() => new ExposedHostRules(network) is { AreNeeded: true } rules ? rules : null);
    }

    /// <summary>Whether a network's containers accept nothing unless their rules allow it.</summary>
    public static bool IsClosed(
        ImmutableSortedDictionary<string, string> options, ImmutableSortedDictionary<string, string> labels) =>
        !DriverOptions.Of(options).Icc || LabelSpelling.FindOnNetwork(labels.Keys, AllowLabel.Name) is not null;

    /// <returns>Null if the network has no list. One that cannot be parsed, or is in a label, allows nothing.</returns>
    public static EgressList? EgressListOf(NetworkRecord network)
    {
        string? text = network.Options.GetValueOrDefault(DriverOption.Egress.Name)
            ?? network.Options.GetValueOrDefault(DriverOption.Egress.LongName);
        if (network.Traits.HasFlag(NetworkTraits.IpamOnly))
        {
            return null;
        }

        if (text is not null && !network.HasUncheckedOptions)
        {
            return EgressList.Parse(text);
        }

        return LabelSpelling.FindOnNetwork(network.Labels.Keys, EgressList.Label) is { } label
            ? EgressList.Invalid($"network {network.Name} has the label {Printable.Of(label)}, not the option egress")
            : null;
    }

    /// <summary>An endpoint's sorted allow entries; null if it allows everything.</summary>
    /// <param name="endpoint">Null where the replica does not have it yet.</param>
    public ImmutableArray<AllowEntry>? Of(EndpointView? endpoint) => endpoint?.Record.Allow switch
    {
        { } rules when rules.Contains(AllowRule.Everything) => null,
        { } rules => [.. AllowAddress.Written(rules).SelectMany(rule => EntriesOf(rule, endpoint)).Distinct().Order()],
        null when FollowsEgressLists(endpoint) => [.. EntriesOfHost(endpoint!).Distinct().Order()],
        null => _icc ? null : [],
    };

    /// <summary>Whether the endpoint is a host whose only restrictions are the containers' egress lists.</summary>
    public bool FollowsEgressLists(EndpointView? endpoint) =>
        _icc && endpoint is { IsHost: true, Record.Allow: null } && _hosts.Value is not null;

    /// <summary>Only a link with rules has its connections counted, so a watched one gets at least "all".</summary>
    public OverlayLink Apply(OverlayLink link, EndpointView? endpoint) => WatchLabel.IsOn(endpoint)
        ? link with { AllowEntries = Of(endpoint) ?? [new(MacAddress.Zero, "", 0)], IsWatched = true }
        : link with { AllowEntries = Of(endpoint) };

    /// <summary>Whether all traffic is allowed, which pings require.</summary>
    public bool AllowsAll(EndpointView from, EndpointView to) => Allows(from, to, "", 0);

    /// <summary>Whether both the receiver's policy and a client's own limits let a connection pass.</summary>
    public bool Allows(EndpointView from, EndpointView to, string protocol, ushort port) =>
        Destinations.Allow(_network, from, to, protocol, port)
        && (Of(to) is null || RuleFor(from, to, protocol, port) is not null);

    /// <summary>The rule by which one endpoint may connect to another's port; null when there is none, or none is needed.</summary>
    public AllowRule? RuleFor(EndpointView from, EndpointView to, string protocol, ushort port)
    {
        IEnumerable<AllowRule> rules =
            FollowsEgressLists(to) ? _hosts.Value!.Between(from, to) : ForContainers(to.Record.Allow ?? []);
        foreach (AllowRule rule in rules)
        {
            bool isPort = rule.Protocol.Length == 0 || rule.Ports.Contains(protocol, port);
            if (isPort && (rule.From.Length == 0 || Senders(rule.From, to).Members.Contains(from.Id)))
            {
                return rule;
            }
        }

        return null;
    }

    /// <summary>The senders in an endpoint's rules that match no endpoint.</summary>
    public string[] AbsentSenders(EndpointView endpoint) =>
    [
        .. ForContainers(endpoint.Record.Allow ?? [])
            .Where(rule => rule.From.Length > 0 && Senders(rule.From, endpoint).Reason == NameReason.Unknown)
            .Select(rule => rule.From)
            .Distinct(),
    ];

    /// <summary>What a sender's name means in a container's rules: the same as when that looks it up.</summary>
    public ServiceAnswer Senders(string name, EndpointView receiver) =>
        _senders.Resolve(ServiceClient.Of(receiver, _network), NameComparer.Fold(name));

    /// <summary>The name by which a container's rules admit a sender, if possible with its replicas.</summary>
    public string NameFor(EndpointView sender, EndpointView receiver)
    {
        string service = WatchLabel.ServiceOf(sender);
        string[] names = [service, $"{service}.{ServiceClient.Of(sender, _network).Project}"];
        return names.FirstOrDefault(name => Senders(name, receiver).Members.Contains(sender.Id), sender.Name);
    }

    /// <summary>An address matches no container, whatever its aliases are.</summary>
    private static IEnumerable<AllowRule> ForContainers(ImmutableArray<AllowRule> rules) =>
        rules.Where(rule => !AllowAddress.IsIn(rule));

    private IEnumerable<AllowEntry> EntriesOfHost(EndpointView host) =>
        from sender in _network.Endpoints.Values
        from rule in _hosts.Value!.Between(sender, host)
        select new AllowEntry(sender.Mac, rule.Protocol, rule.Port) { Further = rule.Further };

    /// <summary>Outsiders reach an address only on a routed network, and all of them have its gateway's MAC.</summary>
    private IEnumerable<AllowEntry> EntriesOf(AllowRule rule, EndpointView receiver)
    {
        if (!AllowAddress.IsIn(rule))
        {
            return AllowEntries(rule, receiver);
        }

        MacAddress gateway = DerivedMac.Of(_network.Id, _network.Record.Gateway);
        return _network.Record.DriverOptions.IsRouted && receiver.IsContainer
            ? [new(gateway, rule.Protocol, rule.Port) { Further = rule.Further, Source = rule.From }]
            : [];
    }

    private IEnumerable<AllowEntry> AllowEntries(AllowRule rule, EndpointView receiver) => rule.From.Length == 0
        ? [new(MacAddress.Zero, rule.Protocol, rule.Port) { Further = rule.Further }]
        : Senders(rule.From, receiver).Members.Endpoints
            .Select(named => new AllowEntry(named.Mac, rule.Protocol, rule.Port) { Further = rule.Further });
}
