using MeshNet.Messages.Tests.Membership;

namespace MeshNet.Messages.Tests.Wire;

/// <summary>A record of each kind that has content, and how it is read and written again.</summary>
internal sealed record RecordSample(RecordKind Kind, byte[] Bytes, Func<byte[], byte[]> Rewrite)
{
    private static readonly BlockClaim Claim = new(SpaceId.Vni, new Block(0x0A000000, 16), 3);

    private static readonly ImmutableSortedDictionary<string, string> Message =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal).Add("key", "value");

    public static readonly RecordSample[] All =
    [
        new(RecordKind.Head, new LogHead(new LogVersion(3, 4)).Encode(), bytes => LogHead.Decode(bytes).Encode()),
        new(
            RecordKind.Node,
            new NodeRecord("docker-node1", IPAddress.Parse("10.1.2.3"), 1400, "1")
            {
                PathMtus = MeasuredMtus.Of(1500, new Dictionary<NodeId, int> { [new(3)] = 1400 }),
                JoinedOver = [IPNetwork.Parse("10.1.2.0/24")],
            }.Encode(),
            bytes => NodeRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Network,
            new NetworkRecord("demo", 5, new Block(0x0A000000, 16), 0x0A000001, 77, 1450, Internal: true, FromPool: false, Message, Message)
            {
                Traits = NetworkTraits.Attachable | NetworkTraits.GatewayLeftOut,
                Auxiliary = Message,
                Further = [new(new Block(0x0A020000, 24), 0x0A020001, new Block(0x0A020080, 25)), new(new Block(0x0A030000, 24), 0x0A030001)],
                Creator = (new NodeId(3), "docker-node1"),
            }.Encode(),
            bytes => NetworkRecord.Decode(bytes).Encode()),
        new(RecordKind.NetworkClosing, new NetworkClosing(Drained: true).Encode(), bytes => NetworkClosing.Decode(bytes).Encode()),
        new(
            RecordKind.Endpoint,
            new EndpointRecord("web", 6, 0x0A000005, new MacAddress([2, 1, 2, 3, 4, 5]), 7, 8, new string('c', 64), ["www"], EndpointHealth.Healthy)
            {
                Ports = [new("tcp", 80, 80), new("udp", 10000, 20000)],
                Allow = [new("web", "tcp", 5432), new("backup", "", 0), AllowRule.Of("", new("udp", 5, 9))],
                Ingress = [new("tcp", 80, 8080, 300), new("udp", 53, 53, 301) { Hosts = "edge1+edge2", Further = 9 }],
                Sharers = [new(new string('d', 64), "app", EndpointHealth.Starting, [new("tcp", 81, 81)], default)],
                Kind = EndpointKind.Client,
                FormerAddresses = [new(IPAddress.Parse("10.1.0.9"), IPAddress.Parse("10.1.0.1"))],
                Client = new(new(new byte[WireGuardKey.Length]), 7, DateTimeOffset.FromUnixTimeSeconds(2_000_000_000))
                {
                    Destinations = [new("photos", "tcp", 80)],
                },
                Labels = ContainerLabels.Of(ImmutableSortedDictionary<string, string>.Empty.Add("traefik.enable", "true").Add("caddy", "")),
            }.Encode(),
            bytes => EndpointRecord.Decode(bytes).Encode()),
        new(RecordKind.Block, new BlockRecord(9).Encode(), bytes => BlockRecord.Decode(bytes).Encode()),
        new(RecordKind.Grant, new GrantRecord(SpaceId.Vni, new Block(0, 8), 3, 4).Encode(), bytes => GrantRecord.Decode(bytes).Encode()),
        new(RecordKind.GrantTaken, new GrantTaken(5).Encode(), bytes => GrantTaken.Decode(bytes).Encode()),
        new(RecordKind.Leaving, new LeavingRecord(Samples.Bob, new LogVersion(3, 4)).Encode(), bytes => LeavingRecord.Decode(bytes).Encode()),
        new(
            RecordKind.HostSubnets,
            new HostSubnetsRecord([new(new Block(0x0A000000, 16), "interface wg0"), new(new Block(0xAC110000, 16), "")])
            {
                Ipv6 = [new(new Ipv6Subnet((UInt128)0xfd << 120, 64), "interface wg0")],
            }.Encode(),
            bytes => HostSubnetsRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Key,
            new KeyRecord(new PublicKey(new byte[PublicKey.Length]), new KeyId(3, 4), new KeyId(2, 5)).Encode(),
            bytes => KeyRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Ingress,
            new IngressRecord([new("tcp", 80, 80)])
            {
                Ipv6Ports = [new("udp", 53, 53)],
                Ipv6Addresses = [IPAddress.Parse("2001:db8::1")],
                Findings = [new(new("tcp", 80, 80), "c0ffee", IngressVerdict.Idle, "does not listen")],
            }.Encode(),
            bytes => IngressRecord.Decode(bytes).Encode()),
        new(RecordKind.Bridges, new BridgesRecord([new("docker0", new Block(0xAC1E0100, 24))]).Encode(), bytes => BridgesRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Tunnel,
            new TunnelRecord(new WireGuardKey(new byte[WireGuardKey.Length]), 7949, "no WireGuard").Encode(),
            bytes => TunnelRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Paths,
            new PathsRecord(Inbound.Translated)
            {
                Addresses = [IPAddress.Parse("2001:db8::1")],
                ClearText = new(EncryptsAll: true, [IPNetwork.Parse("203.0.113.0/24"), IPNetwork.Parse("::/0")]),
                Links = ImmutableSortedDictionary<NodeId, PeerLink>.Empty.Add(Samples.Bob, new(IPAddress.Parse("10.0.0.1"), IPEndPoint.Parse("10.0.0.2:7947"), IsPlain: true)),
                Tunnels = ImmutableSortedDictionary<NodeId, IPEndPoint>.Empty.Add(Samples.Bob, IPEndPoint.Parse("203.0.113.7:4000")),
            }.Encode(),
            bytes => PathsRecord.Decode(bytes).Encode()),
        new(RecordKind.Epoch, Samples.Epoch.Encode(), bytes => EpochRecord.Decode(bytes).Encode()),
        new(
            RecordKind.RemovalSeen,
            new RemovalSeen(new LogVersion(3, 4), [Claim], [Claim, Claim])
            {
                Records = [new(RecordKey.Node, new LogVersion(3, 2))],
            }.Encode(),
            bytes => RemovalSeen.Decode(bytes).Encode()),
        new(RecordKind.AssertedOff, new AssertedOff("docker-node1").Encode(), bytes => AssertedOff.Decode(bytes).Encode()),
        new(
            RecordKind.NetworkUse,
            new NetworkUse(["web", "db"], More: true) { VirtualIps = ["web"], Replaces = new NodeId(7) }
                .WithServices(
                [
                    new("shop", "db", "shop_default") { Aliases = ["sql"], Since = 2 },
                    new("shop", "files", "") { DataPath = "/srv/files", IsRemoved = true },
                    new("", "web", "") { HasVirtualIp = true, Containers = 2, ProxyLabels = 5, Joins = ["web"] },
                ]).Encode(),
            bytes => NetworkUse.Decode(bytes).Encode()),
        new(RecordKind.Listening, new ListeningRecord([new MacAddress([1, 0, 0x5e, 1, 2, 3])]).Encode(), bytes => ListeningRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Admission,
            new AdmissionRecord(3)
            {
                AdmittedWith = new(CredentialKind.Invitation, "3f9a1c07b2e4", new NodeId(7), 2),
                Own = new(new(new byte[ClusterSecret.Length]), new(new byte[PublicKey.Length]), 2),
                InFile = "0c1d2e3f4a5b",
                Revoked = ["aabbccddeeff"],
                LockedOut = [new NodeId(9)],
                Revocations = [new("aabbccddeeff", 2, [new NodeId(4)])],
                Replaced = [new NodeId(5)],
                FormerName = "docker-node3",
            }.Encode(),
            bytes => AdmissionRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Encryption,
            new EncryptionRecord([new(Samples.Bob, IPAddress.Parse("10.0.0.1"))]).Encode(),
            bytes => EncryptionRecord.Decode(bytes).Encode()),
        new(
            RecordKind.VirtualIp,
            new VirtualIpRecord("web", 0x0A000009, 7, 3, IsRetired: true).Encode(),
            bytes => VirtualIpRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Attributes,
            AttributesRecord.None.With("name", "value").Encode(),
            bytes => AttributesRecord.Decode(bytes).Encode()),
        new(
            RecordKind.Edge,
            new EdgeRecord("cloud", "edge.example.com", 7951, new(new byte[WireGuardKey.Length]))
            {
                Generation = 2,
                Hosts = [new(new(7), new(new byte[WireGuardKey.Length]), 3)],
            }.Encode(),
            bytes => EdgeRecord.Decode(bytes).Encode()),
        new(
            RecordKind.ServiceChoice,
            new ServiceChoice("shop/db", 9, ServiceUse.Host) { Host = new(7), HostName = "b", ForgottenAt = 8 }.Encode(),
            bytes => ServiceChoice.Decode(bytes).Encode()),
    ];
}
