using System.Reflection;

namespace MeshNet.Messages.Tests;

/// <summary>
/// Records with a dictionary or encoded bytes list their fields in <c>Equals</c>. A field that is missing there would
/// hide a change from a reconciler.
/// </summary>
public sealed class HandWrittenEqualityTests
{
    private static readonly NodeId s_peer = new(2);
    private static readonly IPEndPoint s_address = new(IPAddress.Loopback, 1);
    private static readonly MeasuredMtus s_mtus = MeasuredMtus.Of(1500, new Dictionary<NodeId, int> { [s_peer] = 900 });

    private static readonly PathsRecord s_paths = new(Inbound.Open + 1)
    {
        Relays = false,
        Punches = false,
        Addresses = [IPAddress.Loopback],
        Links = PathsRecord.Default.Links.Add(s_peer, new(IPAddress.Loopback, s_address, IsPlain: true)),
        Tunnels = PathsRecord.Default.Tunnels.Add(s_peer, s_address),
        TunnelMtus = s_mtus,
        ClearText = new(EncryptsAll: true, []),
    };

    [Fact]
    public void Every_field_of_the_paths_counts()
    {
        Assert.Empty(IgnoredFields(MeasuredMtus.Unlimited, s_mtus));
        Assert.Empty(IgnoredFields(PathsRecord.Default, s_paths));
        Assert.Empty(IgnoredFields<LinkView>(
            new(Inbound.Open, null, new(), PathsRecord.Default.Links, []),
            new(s_paths.Inbound, IPAddress.Loopback, new() { Relays = false }, s_paths.Links, [s_peer])));
    }

    [Fact]
    public void Every_field_of_an_endpoint_counts() => Assert.Empty(IgnoredFields<EndpointView>(
        new(new(1), new(1), [1]),
        new(new(2), s_peer, [2])
        {
            NameLoses = true,
            IsOnDeadHost = true,
            IsDrained = true,
            Rival = new("web", HasAddress: true),
        }));

    /// <param name="other">It differs from the first in every field.</param>
    private static IEnumerable<string> IgnoredFields<T>(T one, T other)
        where T : class
    {
        foreach (FieldInfo field in typeof(T).GetFields(BindingFlags.Instance | BindingFlags.NonPublic))
        {
            object changed = typeof(T).GetMethod("<Clone>$")!.Invoke(one, null)!;
            field.SetValue(changed, field.GetValue(other));
            if (one.Equals(changed))
            {
                yield return field.Name;
            }
        }
    }
}
