namespace MeshNet.Linux.Neighbours;

/// <summary>An entry of a VXLAN's forwarding database (FDB): the VTEP for a MAC.</summary>
/// <param name="Mac">The zero MAC is the default entry, for broadcast, multicast and unknown unicast.</param>
/// <param name="Vtep">The underlay address of the host; null when the entry names a next-hop group instead.</param>
/// <param name="IsPermanent">Configured, and never aged out.</param>
/// <param name="IsPlain">It has nothing else: no UDP port, VNI, link or next-hop group of its own.</param>
public sealed record FdbEntry(MacAddress Mac, IPAddress? Vtep, bool IsPermanent, bool IsPlain);

/// <summary>A change of a permanent entry in a VXLAN's forwarding database.</summary>
/// <param name="Kind">What to do.</param>
/// <param name="Mac">The entry's key.</param>
/// <param name="Vtep">Where it points to. A deletion spares an entry that points elsewhere by now; null removes the MAC anyway.</param>
public readonly record struct FdbEdit(EditKind Kind, MacAddress Mac, IPAddress? Vtep)
{
    /// <summary>In messages: "replace fdb 02:42:0a:00:00:02 dst 192.0.2.1".</summary>
    public override string ToString() => Vtep is null
        ? $"{Kind.ToVerb()} fdb {Mac}"
        : $"{Kind.ToVerb()} fdb {Mac} dst {Vtep}";
}

/// <summary>A MAC behind a bridge port.</summary>
/// <param name="PortIndex">The port's link.</param>
/// <param name="Mac">The endpoint's MAC.</param>
public readonly record struct PortMac(int PortIndex, MacAddress Mac)
{
    /// <summary>In messages: "pin 02:42:0a:00:00:02 to port 4".</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"pin {Mac} to port {PortIndex}");
}
