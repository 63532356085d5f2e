namespace MeshNet.Protocol.Networks;

/// <summary>Decides which networks are encrypted and whether this host may create one.</summary>
public sealed class Encryption(MeshContext context)
{
    public NetworkTraits TraitsOf(DriverOptions options) =>
        context.Settings.EncryptsAll || options.Encrypted == true ? NetworkTraits.Encrypted : NetworkTraits.None;

    /// <summary>Whether an encrypted network must wait for this host's first tunnel record.</summary>
    public bool IsAwaited(DriverOptions options) =>
        TraitsOf(options) != NetworkTraits.None && !context.Table.Tunnels.ContainsKey(context.Self);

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

        return context.Table.Tunnels.GetValueOrDefault(context.Self) is not { } own
                ? "this host does not know yet whether it can encrypt: try again in a second"
            : own.Error.Length > 0 ? $"an encrypted network is not possible on this host: {own.Error}"
            : null;
    }
}
