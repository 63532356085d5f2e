namespace MeshNet.Protocol.AdminCluster;

/// <summary>What <see cref="AdminSupervisor"/> asks of the admin system, in the order in which it must be done.</summary>
public closed record AdminSupervisorEffect
{
    private AdminSupervisorEffect()
    {
    }

    /// <summary>Join self, forming a one-member cluster.</summary>
    public sealed record Found : AdminSupervisorEffect;

    /// <summary>Join through the given host's admin system. On a timeout, another host is tried.</summary>
    public sealed record Join(NodeId Host) : AdminSupervisorEffect;

    /// <summary>Down this member, so that the cluster can admit new ones again.</summary>
    public sealed record Down(NodeId Host) : AdminSupervisorEffect;

    /// <summary>Start a new admin system, after downing and terminating any running one. <see cref="AdminSupervisor.Started"/> follows.</summary>
    public sealed record Restart : AdminSupervisorEffect;

    /// <summary>Down self and terminate the admin system: this host is no longer in the mesh.</summary>
    public sealed record End : AdminSupervisorEffect;

    /// <summary>Gossip the new place through membership.</summary>
    public sealed record Announce(AdminPosition Place) : AdminSupervisorEffect;
}
