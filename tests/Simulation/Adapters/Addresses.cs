namespace MeshNet.Simulation.Adapters;

/// <summary>Underlay addresses: host number n begins at 192.168.x.y, or on the internet at 203.0.x.y.</summary>
internal static class Addresses
{
    public const int Port = 7947;

    private const int PerOctet = 250;

    public static IPEndPoint Of(int index, bool isPublic) =>
        new(new IPAddress([.. isPublic ? [203, 0] : new byte[] { 192, 168 }, (byte)(index / PerOctet), (byte)((index % PerOctet) + 1)]), Port);

    public static IPAddress Ipv6Of(int index) => IPAddress.Parse($"2001:db8:{index:x}::1");
}
