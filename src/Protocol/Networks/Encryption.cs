namespace MeshNet.Protocol.Networks;

/// <summary>Decides which networks are encrypted and whether this host may create one: never if a member would carry it unencrypted.</summary>
public sealed class Encryption(MeshContext context)
{
    public NetworkTraits TraitsOf(DriverOptions options) =>
        context.Settings.EncryptsAll || options.Encrypted == true ? NetworkTraits.Encrypted : NetworkTraits.None;

    /// <summary>Whether an encrypted network must wait for the tunnel record of a host that has just started or joined.</summary>
    public bool IsAwaited(DriverOptions options) =>
        TraitsOf(options) != NetworkTraits.None && (!context.Table.Tunnels.ContainsKey(context.Self) || Earlier != default);

    /// <summary>Why a network with these options cannot be made here, as a sentence; null when it can.</summary>
    public string? Error(DriverOptions options)
    {
        if (context.Settings.EncryptsAll && (options.IsDirect || options.Encrypted == false))
        {
            return "this host creates only encrypted networks (meshnet.overlay.encrypted = always): leave out "
                + (options.IsDirect ? "-o mode, whose packets are sent unencrypted" : "-o encrypted=false");
        }

        if (TraitsOf(options) == NetworkTraits.None)
        {
            return null;
        }

        NodeId earlier = Earlier;
        return context.Table.Tunnels.GetValueOrDefault(context.Self) is not { } own
                ? "this host does not know yet whether it can encrypt: try again in a second"
            : own.Error.Length > 0 ? $"an encrypted network is not possible on this host: {own.Error}"
            : earlier != default ? $"host {context.Table.NameOf(earlier)} runs an earlier version of MeshNet, which would send the network's packets unencrypted: update it first"
            : null;
    }

    /// <summary>One problem per host that carries encrypted networks in cleartext: it joined with an earlier version, or was downgraded.</summary>
    public static IEnumerable<Problem> Problems(MeshView view)
    {
        string[] networks = [.. view.Networks.Values.Where(network => network.IsEncrypted).Select(network => network.Record.Name).Order(StringComparer.Ordinal)];
        return from host in view.Nodes
               where networks.Length > 0 && !Encrypts(host.Value, view.Tunnels.GetValueOrDefault(host.Key))
               select EncryptionProblems.HostSendsCleartext.Raise(host.Value.Name, (host: host.Value.Name, networks: Printable.List(networks)));
    }

    /// <summary>The first other host that is not known to encrypt.</summary>
    private NodeId Earlier =>
        context.Table.Nodes.FirstOrDefault(host => host.Key != context.Self && !Encrypts(host.Value, context.Table.Tunnels.GetValueOrDefault(host.Key))).Key;

    private static bool Encrypts(NodeRecord host, TunnelRecord? tunnel) =>
        host.Revision > ProtocolRevision.HostMac || (host.Revision == ProtocolRevision.HostMac && tunnel is { NeedsRevision: false });
}
