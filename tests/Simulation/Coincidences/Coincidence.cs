namespace MeshNet.Simulation.Coincidences;

/// <summary>What an operator does, and the one or two other events that happen around it.</summary>
internal sealed record Coincidence(int Hosts, bool HasNat, Procedure Procedure, ImmutableArray<Incident> Incidents)
{
    public static IEnumerable<Coincidence> All =>
        from procedure in Procedures.All
        from hosts in Enumerable.Range(2, 4)
        from hasNat in (bool[])[false, true]
        where hasNat || !procedure.NeedsNat
        let plain = new Coincidence(hosts, hasNat, procedure, [])
        from incidents in plain.Sequences()
        select plain with { Incidents = incidents };

    /// <summary>The host on which the commands run.</summary>
    public int Author => Hosts == 2 && !Procedure.LosesServer ? 0 : 1;

    /// <summary>The host that the commands are about.</summary>
    public int Target => Procedure.LosesServer ? 0 : Hosts - 1;

    /// <summary>The other host that incidents happen to; the author if there is no other.</summary>
    public int Bystander => Hosts switch
    {
        2 when Procedure.EndsTarget => Author,
        2 => Target,
        3 when !Procedure.LosesServer => 0,
        _ => 2,
    };

    /// <summary>The name lists the steps in order, and is the seed of the history.</summary>
    public override string ToString()
    {
        ILookup<bool, string> steps = Incidents.ToLookup(one => one.IsBefore, one => $"host{one.Host} {one.Kind}");
        string story = string.Join(", ", steps[true].Append(Procedure.Name).Concat(steps[false]));
        return $"{Hosts} {(HasNat ? "nat" : "flat")}: {story}.";
    }

    private IEnumerable<ImmutableArray<Incident>> Sequences()
    {
        Incident[] incidents =
        [
            .. from host in new[] { Author, Bystander }.Distinct()
               from kind in Enum.GetValues<IncidentKind>()
               from isBefore in (bool[])[true, false]
               let incident = new Incident(kind, host, isBefore)
               where IsPossible(incident)
               select incident,
        ];
        foreach (Incident first in incidents)
        {
            yield return [first];
            foreach (Incident second in incidents.Where(first.MayPrecede))
            {
                yield return [first, second];
            }
        }
    }

    private bool IsPossible(Incident incident)
    {
        if (incident.Host == Author && incident.IsBefore)
        {
            return incident.Kind is IncidentKind.Restarts or IncidentKind.IsCutOff;
        }

        // The first host stays, so that a mesh remains. The procedure replace-server takes it away.
        return incident.Host != 0 || !incident.IsFinal;
    }
}

/// <summary>Something that happens to a host before or after the commands.</summary>
internal sealed record Incident(IncidentKind Kind, int Host, bool IsBefore)
{
    public bool IsFinal => Kind is IncidentKind.Leaves or IncidentKind.IsRemoved or IncidentKind.IsReplaced;

    public bool MayPrecede(Incident next) =>
        next != this && (IsBefore || !next.IsBefore) && (next.Host != Host || Allows(next.Kind));

    /// <summary>A host without a daemon cannot leave, and stopping it again changes nothing.</summary>
    private bool Allows(IncidentKind next) => Kind switch
    {
        IncidentKind.StopsDaemon or IncidentKind.LosesPower =>
            next is IncidentKind.Restarts or IncidentKind.IsRemoved or IncidentKind.IsReplaced,
        IncidentKind.IsCutOff => next != Kind,
        _ => !IsFinal,
    };
}

internal enum IncidentKind
{
    StopsDaemon,
    LosesPower,
    Restarts,
    IsCutOff,
    Leaves,
    IsRemoved,
    IsReplaced,
}
