namespace MeshNet.Simulation.Faults;

/// <summary>Which faults a run has: some, since many runs with a few each reach more than runs with all (Groce et al. 2012).</summary>
internal sealed class Menu
{
    public static readonly Menu Nothing = new([]);

    /// <summary>What a run with rollbacks cannot have.</summary>
    private static readonly Fault[] AgainstRollbacks =
    [
        Fault.Loss, Fault.Partitions, Fault.OneWayCuts, Fault.Clogging, Fault.Leaving, Fault.Removals, Fault.LateJoins, Fault.SplitVotes,
        Fault.Pauses, Fault.FullDisks, Fault.KeyChanges, Fault.BadWan,
    ];

    private readonly ImmutableSortedSet<Fault> _faults;

    private Menu(ImmutableSortedSet<Fault> faults) => _faults = faults;

    public static Menu Draw(SplitMix64 random)
    {
        Menu menu = new([.. Enum.GetValues<Fault>().Where(fault => fault < Fault.Rollbacks && random.Next(3) == 0)]);
        return random.Next(12) == 0 ? menu.WithRollbacks() : menu;
    }

    /// <summary>Adds some of the faults of sites, if there are any. A split vote could remove the last open host.</summary>
    public Menu DrawForSites(SplitMix64 random) => Has(Fault.Sites)
        ? With(Enum.GetValues<Fault>().Where(fault => fault > Fault.Sites && random.Next(3) == 0)).Without([Fault.SplitVotes, .. Has(Fault.Rollbacks) ? AgainstRollbacks : []])
        : this;

    /// <summary>Half of the runs with rollbacks copy whole machines instead.</summary>
    public Menu DrawCopies(SplitMix64 random) => Has(Fault.Rollbacks) && random.Next(2) == 0 ? WithCopies() : this;

    /// <summary>A copy can find the mesh only if the others have kept their addresses.</summary>
    public Menu WithCopies() => Without([.. AgainstRollbacks, Fault.Rollbacks, Fault.NewAddresses])
        .With(Fault.Copies, Fault.Partitions);

    public bool Has(Fault fault) => _faults.Contains(fault);

    public Menu With(params IEnumerable<Fault> faults) => new(_faults.Union(faults));

    public Menu Without(params IEnumerable<Fault> faults) => new(_faults.Except(faults));

    /// <summary>Disks come back older than they were, which others notice (R9), but only while they can be reached.</summary>
    public Menu WithRollbacks() => Without(AgainstRollbacks).With(Fault.Rollbacks, Fault.DaemonCrashes);

    public override string ToString() => string.Join(' ', _faults);
}
