namespace MeshNet.Protocol.Ownership;

/// <summary>
/// The last addresses of containers that have ended, by name, for the containers that replace them. These are hints
/// only: they keep no address from being used.
/// </summary>
public sealed class Predecessors
{
    /// <limit of="Containers" beyond="the oldest names get a new address">
    /// Names of removed containers per network and host whose addresses are remembered
    /// </limit>
    private const int NamesMax = 256;

    private readonly List<(string Name, uint Address)> _ended = [];

    public IEnumerable<string> Names => _ended.Select(one => one.Name);

    public uint? AddressOf(string name) =>
        _ended.Where(one => one.Name == name).Select(one => (uint?)one.Address).FirstOrDefault();

    public void Add(string name, uint address)
    {
        if (name.Length > 0)
        {
            _ended.RemoveAll(one => one.Name == name);
            _ended.Add((name, address));
            _ended.RemoveRange(0, Math.Max(0, _ended.Count - NamesMax));
        }
    }

    public void Remove(uint address) => _ended.RemoveAll(one => one.Address == address);
}
