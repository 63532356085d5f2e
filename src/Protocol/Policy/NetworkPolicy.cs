using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// Who may connect to whom on one network: a pure function of the replica (R10). A container whose label says what it lets in lets in
/// nothing else; on a network with <c>icc=false</c>, neither does one without the label.
/// </summary>
public sealed class NetworkPolicy
{
    private readonly bool _isOpen;
    private readonly Lazy<NameIndex> _names;

    /// <param name="names">Those of the same network, as far as they are known already.</param>
    public NetworkPolicy(NetworkView network, NameIndex? names = null)
    {
        _isOpen = DriverOptions.Of(network.Record.Options).IsOpen;
        _names = new(() => (names ?? NameIndex.Empty).Next(network.Endpoints));
    }

    /// <summary>What an endpoint lets in, in an order of its own; null when that is everything.</summary>
    /// <param name="endpoint">Null where the replica does not have it yet.</param>
    public ImmutableArray<AllowEntry>? Of(EndpointView? endpoint) => endpoint?.Record.Allow switch
    {
        { } rules when rules.Contains(AllowRule.Everything) => null,
        { } rules => [.. rules.SelectMany(AllowEntries).Distinct().Order()],
        null => _isOpen ? null : [],
    };

    /// <summary>Pings come in only where everything does.</summary>
    public bool LetsInAll(EndpointView from, EndpointView to) => Of(to) is null || RuleFor(from, to, "", 0) is not null;

    /// <summary>The rule by which one endpoint may connect to another's port; null when there is none, or none is needed.</summary>
    public AllowRule? RuleFor(EndpointView from, EndpointView to, string protocol, ushort port)
    {
        foreach (AllowRule rule in to.Record.Allow ?? [])
        {
            bool isPort = rule.Protocol.Length == 0 || (rule.Protocol == protocol && rule.Port == port);
            if (isPort && (rule.From.Length == 0 || Named(rule).Any(named => named.Id == from.Id)))
            {
                return rule;
            }
        }

        return null;
    }

    private IEnumerable<AllowEntry> AllowEntries(AllowRule rule) => rule.From.Length == 0
        ? [new(MacAddress.Zero, rule.Protocol, rule.Port)]
        : Named(rule).Select(named => new AllowEntry(named.Mac, rule.Protocol, rule.Port));

    private ImmutableArray<EndpointView> Named(AllowRule rule) => _names.Value[NameComparer.Fold(rule.From)].Endpoints;
}
