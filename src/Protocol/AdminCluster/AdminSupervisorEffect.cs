namespace MeshNet.Protocol.AdminCluster;

/// <summary>What <see cref="AdminSupervisor"/> asks of the admin system, in the order in which it must be done.</summary>
public abstract record AdminSupervisorEffect
{
    private AdminSupervisorEffect()
    {
    }

    /// <summary>Join oneself, which makes a cluster of one.</summary>
    public sealed record Found : AdminSupervisorEffect;

    /// <summary>Ask this host's admin system to be let into its cluster. If it does not answer, another is asked later.</summary>
    public sealed record Join(NodeId Host) : AdminSupervisorEffect;

    /// <summary>Declare this member down, so that the cluster admits others again.</summary>
    public sealed record Down(NodeId Host) : AdminSupervisorEffect;

    /// <summary>Make a new admin system. If one still runs, it declares itself down and ends first. <see cref="AdminSupervisor.Started"/> follows.</summary>
    public sealed record Restart : AdminSupervisorEffect;

    /// <summary>Declare oneself down and end the admin system: this host is not of the mesh any more.</summary>
    public sealed record End : AdminSupervisorEffect;

    /// <summary>Have membership tell the others.</summary>
    public sealed record Announce(AdminPlace Place) : AdminSupervisorEffect;
}
