namespace MeshNet.Protocol.Endpoints;

/// <summary>Which endpoints claim an address, a MAC or a name: nearly always one each.</summary>
internal sealed class Claimants<TClaim>(Func<EndpointView, TClaim> claimOf)
    where TClaim : struct, IComparable<TClaim>
{
    private SharedDictionary<(TClaim Claim, EndpointId By), EndpointView> _all = new(endpoint => (claimOf(endpoint), endpoint.Id));

    /// <summary>In the order of their ids.</summary>
    public IEnumerable<EndpointView> Of(TClaim claim) => _all.From((claim, default)).TakeWhile(endpoint => claimOf(endpoint).CompareTo(claim) == 0);

    /// <summary>Adds or updates a claimant.</summary>
    public void Put(EndpointView claimant) => _all = _all.Put(claimant);

    public void Remove(EndpointView claimant) => _all = _all.Remove((claimOf(claimant), claimant.Id));
}

/// <summary>A case-insensitive name.</summary>
internal readonly record struct ClaimedName(string Name) : IComparable<ClaimedName>
{
    public int CompareTo(ClaimedName other) => NameComparer.Instance.Compare(Name, other.Name);
}
