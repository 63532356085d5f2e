namespace MeshNet.Protocol.Alerts;

/// <summary>The hosts that have one webhook URL, and which of them posts. The URL itself is not replicated.</summary>
/// <param name="Fingerprint">Tells URLs apart.</param>
public sealed record WebhookHosts(string Fingerprint)
{
    /// <summary>A host's attribute with the fingerprint, and <see cref="Failing"/> after it if that applies.</summary>
    public const string Attribute = "webhook";

    /// <summary>A host's attribute with its <see cref="PostedAlerts"/>.</summary>
    public const string PostedAttribute = "webhook-posted";

    /// <summary>A host's attribute with its <see cref="PostedAlerts.Reporters"/>.</summary>
    public const string ReportersAttribute = "webhook-reporters";

    private const string Failing = " failing";

    public string Describe(bool isFailing) => isFailing ? Fingerprint + Failing : Fingerprint;

    public IEnumerable<NodeId> In(MeshView view) => view.Nodes.Keys.Where(host => host == view.Self
        || view.AttributeOf(host, Attribute).StartsWith(Fingerprint, StringComparison.Ordinal));

    public IEnumerable<PostedAlerts> Posted(MeshView view) =>
        from host in In(view)
        let posted = PostedAlerts.Parse(view.AttributeOf(host, PostedAttribute))
        select posted.WithReporters(view.AttributeOf(host, ReportersAttribute));

    /// <summary>The live host with the lowest id, but one that is quarantined or cannot post comes last.</summary>
    public NodeId Sender(MeshView view, MembershipView members) => In(view)
        .Where(host => host == view.Self
            || members.Members.GetValueOrDefault(host)?.Status is MemberStatus.Alive or MemberStatus.Suspect)
        .MinBy(host => (
            members.Members.GetValueOrDefault(host)?.IsQuarantined == true,
            view.AttributeOf(host, Attribute).EndsWith(Failing, StringComparison.Ordinal),
            host));
}
