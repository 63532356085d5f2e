using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

/// <summary>Who may speak behind which port of an overlay's bridge, as a table of its namespace's packet filter.</summary>
internal sealed class SpoofingTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _table = new(SpoofingRules.Table, [SpoofingRules.Spoofed], SpoofingRules.Body, hidden);

    /// <summary>Frames refused so far, as of the last look.</summary>
    public long Spoofed { get; private set; }

    /// <summary>Lets each of the plan's stations speak for itself only, or everybody for anybody if the plan says so.</summary>
    /// <returns>What was done, in words, or null when nothing had to be.</returns>
    /// <exception cref="NftablesException">The packet filter refused, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan) => Explained(() => Write(plan));

    /// <summary>Called before its link is made, so that no packet of the container is lost and none passes unchecked.</summary>
    /// <exception cref="NftablesException">The packet filter refused.</exception>
    public void Add(EndpointVeth station) => Explained<string?>(() =>
    {
        _table.Add(SpoofingRules.Elements([station]));
        return null;
    });

    /// <summary>Whether a station may speak for itself. Without the table everybody may for anybody.</summary>
    /// <exception cref="NftablesException">The packet filter cannot be asked.</exception>
    public bool LetsSpeak(EndpointVeth station) =>
        _table.Read() is not { } rules || SpoofingRules.Elements([station]).All(set => set.Value.IsSubsetOf(rules.ElementsOf(set.Key)));

    private string? Write(OverlayPlan plan)
    {
        TableContents? contents = _table.Read();
        Spoofed = contents?.PacketsOf(SpoofingRules.Spoofed) ?? 0;
        if (plan.AllowsSpoofing)
        {
            return contents is null ? null : _table.Delete();
        }

        return _table.Ensure(contents, SpoofingRules.Elements(plan.Stations), new ForgottenPorts(plan, links).Keep);
    }

    /// <summary>Called after their links are gone.</summary>
    public void Remove(IReadOnlyCollection<string> linkNames) =>
        _table.RemoveWhere(element => linkNames.Contains(ForgottenPorts.PortOf(element)));

    /// <summary>The reason stands in a status, and in the answer to whoever starts a container: it has to say what is refused.</summary>
    private static T Explained<T>(Func<T> edit)
    {
        try
        {
            return edit();
        }
        catch (NftablesException refusal)
        {
            throw new NftablesException($"containers of this host cannot be kept to their own addresses: {refusal.Message}", refusal);
        }
    }
}
