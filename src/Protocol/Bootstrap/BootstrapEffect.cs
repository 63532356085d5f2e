namespace MeshNet.Protocol.Bootstrap;

/// <summary>What the bootstrap state machines ask their host to do, in order.</summary>
public closed record BootstrapEffect
{
    public sealed record Send(IPEndPoint To, SeedMessage Message) : BootstrapEffect;

    /// <summary>Commit the vote, or delete it if null. If that fails, the host must discard the state machine and the remaining effects.</summary>
    public sealed record Save(FounderVote? Vote) : BootstrapEffect;

    public sealed record Found : BootstrapEffect;

    public sealed record Join(ClusterId Mesh, IPEndPoint Contact) : BootstrapEffect;

    public sealed record Wait(Problem Reason) : BootstrapEffect;
}
