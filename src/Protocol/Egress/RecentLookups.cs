using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Egress;

/// <summary>One container's latest lookups, which tell by which name it knows an address.</summary>
public sealed class RecentLookups
{
    /// <limit of="Containers" beyond="the oldest are shown without a name">
    /// Looked-up addresses remembered for a container that is watched or has an egress list
    /// </limit>
    public const int AddressesMax = 2048;

    /// <limit of="Containers" beyond="the oldest are left out">Domain names shown for one address</limit>
    public const int NamesMax = 16;

    private readonly OrderedDictionary<IPAddress, ImmutableArray<string>> _names = [];

    /// <summary>Ignores a name that no list could have, so that no lookup puts other text into a report.</summary>
    public void Add(DnsLookup lookup)
    {
        foreach (IPAddress address in DomainPattern.IsName(lookup.Name) ? lookup.Addresses : [])
        {
            ImmutableArray<string> others = _names.GetValueOrDefault(address, []).Remove(lookup.Name);
            _names.Remove(address);
            _names[address] = [.. others.TakeLast(NamesMax - 1), lookup.Name];
            if (_names.Count > AddressesMax)
            {
                _names.RemoveAt(0);
            }
        }
    }

    /// <summary>Where names share an address, no packet tells which of them was meant.</summary>
    public ImmutableArray<string> NamesOf(IPAddress address) =>
        _names.GetValueOrDefault(address, []).Sort(StringComparer.Ordinal);
}
