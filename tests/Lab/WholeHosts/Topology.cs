namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>A rented member (host 1), two hosts at home behind NAT (2 and 3), and an edge (4).</summary>
internal static class Topology
{
    public const int Rented = 1;
    public const int Edge = 4;
    public const string Internet = "203.0.113.10";
    public const string Router = "192.168.1.1";

    /// <summary>Where the internet and the router serve.</summary>
    public const int OutsidePort = 7000;

    /// <summary>The source port of the UDP flows that last through all events.</summary>
    public const int PeerPort = 5000;

    public static readonly string[] LabOptions = ["--public", "--site", "home=2,3", "--underlay", "both"];
    public static readonly int[] Members = [1, 2, 3];
    public static readonly int[] Hosts = [.. Members, Edge];
    public static readonly string[] Protocols = ["tcp", "udp"];

    /// <summary>Few, so that they collide.</summary>
    public static readonly int[] PortNumbers = [8000, 8001, 8002];

    public static readonly Port[] Ports =
        [.. from number in PortNumbers from protocol in Protocols select new Port(number, protocol)];

    public static bool IsAtHome(int host) => host is 2 or 3;

    public static string NameOf(int host) => host == Edge ? "cloud" : $"docker-node{host}";

    public static string Ipv4Of(int host) => IsAtHome(host) ? $"192.168.1.{8 + host}" : $"192.0.2.{9 + host}";

    public static string Ipv6Of(int host) => IsAtHome(host) ? $"2001:db8:1::{8 + host}" : $"2001:db8:205::{9 + host}";

    /// <summary>The address from which the internet sees a host's connections.</summary>
    public static string PublicAddressOf(int host) => IsAtHome(host) ? "198.51.100.20" : Ipv4Of(host);
}

internal readonly record struct Port(int Number, string Protocol)
{
    public bool IsUdp => Protocol == "udp";

    public override string ToString() => $"{Number}/{Protocol}";
}
