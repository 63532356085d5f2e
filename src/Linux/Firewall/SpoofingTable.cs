using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

/// <summary>The source addresses allowed on each port of an overlay's bridge, as an nftables table in its namespace.</summary>
internal sealed class SpoofingTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _table = new(SpoofingRules.Table, [SpoofingRules.Spoofed], SpoofingRules.Body, hidden);

    /// <summary>Frames dropped so far, as of the last reconcile.</summary>
    public long Spoofed { get; private set; }

    /// <summary>Restricts each of the plan's endpoints to its own addresses, or removes the table if the plan allows spoofing.</summary>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan) => Explained(() => Write(plan));

    /// <summary>Called before the endpoint's link is created, so that no packet is lost and none passes unchecked.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void Add(EndpointVeth endpoint) => Explained<string?>(() =>
    {
        _table.Add(SpoofingRules.Elements([endpoint]));
        return null;
    });

    /// <summary>Whether an endpoint may send from its own addresses. Without the table every source is allowed.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public bool LetsSpeak(EndpointVeth endpoint) =>
        _table.Read() is not { } rules || SpoofingRules.Elements([endpoint]).All(set => set.Value.IsSubsetOf(rules.ElementsOf(set.Key)));

    private string? Write(OverlayPlan plan)
    {
        TableContents? contents = _table.Read();
        Spoofed = contents?.PacketsOf(SpoofingRules.Spoofed) ?? 0;
        if (plan.AllowsSpoofing)
        {
            return contents is null ? null : _table.Delete();
        }

        return _table.Ensure(contents, SpoofingRules.Elements(plan.EndpointPorts), new ForgottenPorts(plan, links).Keep);
    }

    /// <summary>Called after their links are gone.</summary>
    public void Remove(IReadOnlyCollection<string> linkNames) =>
        _table.RemoveWhere(element => linkNames.Contains(ForgottenPorts.PortOf(element)));

    /// <summary>Adds context to an nftables error, which is shown in the status and when a container fails to start.</summary>
    private static T Explained<T>(Func<T> edit)
    {
        try
        {
            return edit();
        }
        catch (NftablesException refusal)
        {
            throw new NftablesException($"anti-spoofing rules for this host's containers cannot be applied: {refusal.Message}", refusal);
        }
    }
}
