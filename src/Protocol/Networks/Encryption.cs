namespace MeshNet.Protocol.Networks;

/// <summary>Which networks are encrypted, and whether this host may make such a one. None is ever made that a member would carry in clear.</summary>
public sealed class Encryption(MeshContext context)
{
    public void Describe(long request, DescribeTunnel asked)
    {
        context.Journal.Put(RecordKey.Tunnel, asked.Tunnel.Encode());
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public NetworkTraits TraitsOf(ImmutableSortedDictionary<string, string> options) =>
        context.Settings.EncryptsAll || DriverOptions.Of(options).IsEncrypted == true ? NetworkTraits.Encrypted : NetworkTraits.None;

    /// <summary>A host that has just started or joined tells within a moment how it takes part: a network that is to be encrypted waits for that.</summary>
    public bool IsAwaited(ImmutableSortedDictionary<string, string> options) =>
        TraitsOf(options) != NetworkTraits.None && (!context.Table.Tunnels.ContainsKey(context.Self) || Earlier != default);

    /// <summary>Why a network with these options cannot be made here, as a sentence; null when it can.</summary>
    public string? Error(ImmutableSortedDictionary<string, string> options)
    {
        DriverOptions asked = DriverOptions.Of(options);
        if (context.Settings.EncryptsAll && (asked.IsDirect || asked.IsEncrypted == false))
        {
            return "this host makes only encrypted networks (meshnet.overlay.encrypted = always): leave out "
                + (asked.IsDirect ? "-o mode, whose packets travel in clear" : "-o encrypted=false");
        }

        if (TraitsOf(options) == NetworkTraits.None)
        {
            return null;
        }

        NodeId earlier = Earlier;
        return context.Table.Tunnels.GetValueOrDefault(context.Self) is not { } own
                ? "this host does not know yet whether it can encrypt: try again in a second"
            : own.Error.Length > 0 ? $"an encrypted network is not possible on this host: {own.Error}"
            : earlier != default ? $"host {context.Table.NameOf(earlier)} runs an earlier version of MeshNet, which would send the network's packets in clear: update it first"
            : null;
    }

    /// <summary>A sentence for each host that carries encrypted networks in clear: it joined with an earlier version, or went back to one.</summary>
    public static IEnumerable<string> Problems(MeshView view)
    {
        const int NamesMax = 5;
        string[] networks = [.. view.Networks.Values.Where(network => network.IsEncrypted).Select(network => network.Record.Name).Order(StringComparer.Ordinal)];
        string names = string.Join(", ", networks.Take(NamesMax)) + (networks.Length > NamesMax ? " and others" : "");
        return from host in view.Nodes
               where networks.Length > 0 && !Encrypts(host.Value, view.Tunnels.GetValueOrDefault(host.Key))
               select $"host {host.Value.Name} runs an earlier version of MeshNet without encryption, so what its containers send on encrypted networks "
                   + $"({names}) travels in clear: update it, or take it out of the mesh";
    }

    /// <summary>The first other host that is not known to encrypt.</summary>
    private NodeId Earlier =>
        context.Table.Nodes.FirstOrDefault(host => host.Key != context.Self && !Encrypts(host.Value, context.Table.Tunnels.GetValueOrDefault(host.Key))).Key;

    private static bool Encrypts(NodeRecord host, TunnelRecord? tunnel) =>
        host.Revision > ProtocolRevision.HostMac || (host.Revision == ProtocolRevision.HostMac && tunnel is { NeedsRevision: false });
}
