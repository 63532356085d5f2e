namespace MeshNet.Protocol.AdminCluster;

/// <summary>What <see cref="Steward"/> asks of the admin system, in the order in which it must be done.</summary>
public abstract record StewardEffect
{
    private StewardEffect()
    {
    }

    /// <summary>Join oneself, which makes a cluster of one.</summary>
    public sealed record Found : StewardEffect;

    /// <summary>Ask this host's admin system to be let into its cluster. If it does not answer, another is asked later.</summary>
    public sealed record Join(NodeId Host) : StewardEffect;

    /// <summary>Declare this member down, so that the cluster admits others again.</summary>
    public sealed record Down(NodeId Host) : StewardEffect;

    /// <summary>Make a new admin system. If one still runs, it declares itself down and ends first. <see cref="Steward.Started"/> follows.</summary>
    public sealed record Restart : StewardEffect;

    /// <summary>Declare oneself down and end the admin system: this host is not of the mesh any more.</summary>
    public sealed record End : StewardEffect;

    /// <summary>Have membership tell the others.</summary>
    public sealed record Announce(AdminPlace Place) : StewardEffect;
}
