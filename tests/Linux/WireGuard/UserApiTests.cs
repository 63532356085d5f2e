using MeshNet.Linux.WireGuard;
using MeshNet.Testing;

namespace MeshNet.Linux.Tests.WireGuard;

public sealed class UserApiTests
{
    internal static readonly WireGuardSecret Secret = new([.. Enumerable.Range(1, 32).Select(value => (byte)value)]);

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    internal static readonly WireGuardPeer Peer = new(new WireGuardKey(new byte[32]))
    {
        Shared = Secret,
        Endpoint = IPEndPoint.Parse("[2001:db8::1]:7949"),
        Allowed = [IPNetwork.Parse("10.0.0.1/32"), IPNetwork.Parse("fd00::1/128")],
    };

    /// <summary>The first step of the iteration in RFC 7748, 5.2.</summary>
    [Fact]
    public void A_public_key_follows_from_the_private_one()
    {
        byte[] nine = new byte[32];
        nine[0] = 9;
        Assert.Equal("422c8e7a6227d7bca1350b3e2bb7279f7897b87bb6854b783c60e80311ae3079", Convert.ToHexStringLower(new WireGuardSecret(nine).ToPublic().Bytes));
    }

    [Fact]
    public void A_change_is_read_back_as_it_was_written()
    {
        string text = UserApi.Write(new(Secret, 7949, [Peer], []));
        WireGuardDevice device = UserApi.Read(text);
        Assert.Equal((Secret, 7949), (device.Private, device.Port));
        Assert.True(Assert.Single(device.Peers).Serves(Peer));
        Assert.True(device.To(new(Secret, 7949, [Peer]), keepsUnknown: false, Now).IsEmpty);
    }

    [Fact]
    public void A_device_changes_in_what_differs_and_in_nothing_else()
    {
        WireGuardDevice actual = new(Secret, 7949, [Peer]);
        WireGuardPeer moved = Peer with { Endpoint = IPEndPoint.Parse("192.0.2.1:7949") };
        Assert.Same(moved, Assert.Single(actual.To(actual with { Peers = [moved] }, keepsUnknown: false, Now).Set));
        Assert.Equal(Peer.Key, Assert.Single(actual.To(actual with { Peers = [] }, keepsUnknown: false, Now).Removed));
        Assert.True(actual.To(actual with { Peers = [] }, keepsUnknown: true, Now).IsEmpty);
    }

    [Fact]
    public void A_peer_that_is_heard_from_elsewhere_is_followed_and_its_way_kept_open()
    {
        WireGuardPeer heard = Peer with { Endpoint = IPEndPoint.Parse("[2001:db8::99]:1024"), LastHandshake = Now.AddMinutes(-2) };
        WireGuardDevice wanted = new(Secret, 7949, [Peer]);
        WireGuardPeer kept = Assert.Single(new WireGuardDevice(Secret, 7949, [heard]).To(wanted, keepsUnknown: false, Now).Set);
        Assert.Equal((heard.Endpoint, TimeSpan.FromSeconds(25)), (kept.Endpoint, kept.Keepalive));
        Assert.True(new WireGuardDevice(Secret, 7949, [kept with { LastHandshake = Now }]).To(wanted, keepsUnknown: false, Now).IsEmpty);

        // Not when nothing comes from there any more, nor when the mesh says that its host has another address.
        Assert.Equal(Peer, Assert.Single(new WireGuardDevice(Secret, 7949, [kept with { LastHandshake = Now.AddMinutes(-4) }]).To(wanted, keepsUnknown: false, Now).Set));
        WireGuardPeer moved = Peer with { Allowed = [IPNetwork.Parse("10.0.0.9/32")] };
        Assert.Equal(moved, Assert.Single(new WireGuardDevice(Secret, 7949, [heard]).To(wanted with { Peers = [moved] }, keepsUnknown: false, Now).Set));
    }

    [Fact]
    public void Allowed_IPs_are_a_set_and_are_replaced_only_to_lose_one_that_no_peer_takes()
    {
        IPNetwork destination = IPNetwork.Parse("248.0.0.2/32");
        WireGuardPeer relay = Peer with { Allowed = [destination, .. Peer.Allowed.Reverse()] };
        WireGuardPeer far = new(Secret.ToPublic()) { Allowed = [IPNetwork.Parse("240.0.0.2/32")] };
        WireGuardDevice actual = new(Secret, 7949, [relay, far]);
        Assert.True(To([Peer with { Allowed = Peer.Allowed.Add(destination) }, far]).IsEmpty);

        WireGuardChange move = To([Peer, far with { Allowed = far.Allowed.Add(destination) }]);
        Assert.Equal(far.Key, Assert.Single(move.Set).Key);
        Assert.DoesNotContain("replace_allowed_ips", UserApi.Write(move), StringComparison.Ordinal);

        Assert.Contains("replace_allowed_ips", UserApi.Write(To([Peer])), StringComparison.Ordinal);
        Assert.True(To([Peer], keepsUnknown: true).IsEmpty);

        WireGuardChange To(ImmutableArray<WireGuardPeer> peers, bool keepsUnknown = false) => actual.To(actual with { Peers = peers }, keepsUnknown, Now);
    }

    [Fact]
    public void A_peer_without_a_planned_endpoint_keeps_the_one_that_it_has_also_under_a_new_key()
    {
        WireGuardPeer wanted = Peer with { Endpoint = null, Keepalive = WireGuardPeer.NatKeepalive };
        WireGuardDevice actual = new(Secret, 7949, [Peer with { LastHandshake = Now }]);
        Assert.Equal(wanted, Assert.Single(actual.To(actual with { Peers = [wanted] }, keepsUnknown: false, Now).Set));
        WireGuardPeer next = wanted with { Key = Secret.ToPublic() };
        Assert.Equal(next with { Endpoint = Peer.Endpoint }, Assert.Single(actual.To(actual with { Peers = [next] }, keepsUnknown: false, Now).Set));
    }

    [Fact]
    public void A_planned_endpoint_that_changes_is_written_although_the_session_is_live()
    {
        WireGuardPeer moved = Peer with { Endpoint = IPEndPoint.Parse("192.0.2.1:7949") };
        WireGuardDevice actual = new(Secret, 7949, [Peer with { LastHandshake = Now }]);
        Assert.Equal(moved, Assert.Single(actual.To(actual with { Peers = [moved] }, keepsUnknown: false, Now, new HashSet<WireGuardKey> { Peer.Key }).Set));
    }

    [Fact]
    public void No_secret_is_in_what_is_printed()
    {
        string printed = $"{new WireGuardDevice(Secret, 1, [Peer])} {new WireGuardChange(Secret, 1, [Peer], [])}";
        Assert.DoesNotContain(Convert.ToHexStringLower(Secret.Bytes), printed, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(Convert.ToBase64String(Secret.Bytes), printed, StringComparison.Ordinal);
    }
}

public sealed class UserApiFuzzTests
{
    [Fact]
    public void Random_answers_are_read_or_refused()
    {
        string sound = UserApi.Write(new(UserApiTests.Secret, 7949, [UserApiTests.Peer], []));
        int refused = 0;
        foreach (Random random in Fuzz.Rounds())
        {
            char[] text = sound.ToCharArray();
            for (int changes = random.Next(1, 4); changes > 0; changes--)
            {
                text[random.Next(text.Length)] = (char)random.Next(' ', 127);
            }

            refused += Fuzz.Takes<IOException>(System.Text.Encoding.ASCII.GetBytes(text), bytes => UserApi.Read(System.Text.Encoding.ASCII.GetString(bytes))) ? 0 : 1;
        }

        Assert.True(refused > 0, "no answer was refused");
    }
}
