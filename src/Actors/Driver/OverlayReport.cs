namespace MeshNet.Actors.Driver;

/// <summary>What an operation on one overlay did to the kernel, and how the overlay's ports are now.</summary>
/// <param name="Edits">How many kernel objects were made, changed or removed; 0 when all was right already.</param>
/// <param name="Details">Descriptions of the edits, at most <see cref="DetailsMax"/>; one may cover several.</param>
/// <param name="Faults">What could not be done.</param>
/// <param name="Ports">Sorted by name; empty from operations that do not read them.</param>
public sealed record OverlayReport(
    int Edits,
    ImmutableArray<string> Details,
    ImmutableArray<KernelFault> Faults,
    ImmutableArray<OverlayPort> Ports)
{
    public const int DetailsMax = 8;

    /// <summary>The sorted MACs of the multicast groups that local containers have joined. Set only by a full reconcile.</summary>
    public ImmutableArray<MacAddress> Groups { get; init; } = [];

    /// <summary>Why the eBPF fast path is off; empty if it is on. Set only by a full reconcile.</summary>
    public string FastPathError { get; init; } = "";

    public static readonly OverlayReport Nothing = new(0, [], [], []);

    public bool Succeeded => Faults.IsEmpty;

    public static OverlayReport Failed(KernelFault fault) => Nothing with { Faults = [fault] };
}

/// <summary>A veth of ours whose one end is a port of an overlay's bridge.</summary>
/// <param name="Name">The port's name inside the overlay's namespace, <see cref="OverlayLinks.NameOf"/> of its endpoint.</param>
/// <param name="IsWaiting">The other end is in the host's namespace, so no container uses it; if false, some sandbox holds it.</param>
public sealed record OverlayPort(string Name, bool IsWaiting)
{
    /// <summary>The container's MTU; 0 if it was not read.</summary>
    public int Carries { get; init; }
}
