namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// The packet mark of VXLAN packets that carry this host's own traffic on an exposed network. They still belong to the socket that sent the inner packet, so without
/// it <see cref="UnderlayRules"/> would take them for forged.
/// </summary>
public static class ExposeMark
{
    public const string Value = "0x1000000";
}
