namespace MeshNet.Protocol.Ipam;

/// <summary>
/// The pool id that Docker passes in later calls: the network's id and the subnet. The subnet finds the network again if the engine's network was rebound to another
/// (R16). Earlier versions used the id alone.
/// </summary>
public readonly record struct PoolName(NetworkId Network, Block? Subnet)
{
    private const char Separator = '@';

    public static bool TryParse(string text, out PoolName name)
    {
        string[] parts = text.Split(Separator);
        bool valid = UInt128.TryParse(parts[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out UInt128 id) && parts.Length <= 2;
        Block subnet = default;
        valid = valid && (parts.Length == 1 || Block.TryParse(parts[1], out subnet));
        name = new(new NetworkId(id), parts.Length == 1 ? null : subnet);
        return valid;
    }

    public override string ToString() => Subnet is { } subnet ? $"{Network}{Separator}{subnet}" : Network.ToString();
}
