namespace MeshNet.Lab.Tests.WholeHosts;

/// <param name="Played">The plan's steps up to the one that failed.</param>
internal sealed record Failure(Plan Plan, Step[] Played, Finding[] Findings)
{
    private const int FindingsMax = 12;

    /// <summary>Replays smaller plans, and gives the smallest that still has the first finding.</summary>
    public async Task<Failure> Shrink(Func<Plan, Task<Failure?>> play, int replaysMax)
    {
        Failure smallest = this;
        HashSet<string> tried = [Commands(Plan)];
        for (int replay = 0; replay < replaysMax; replay++)
        {
            if (smallest.SmallerPlans().FirstOrDefault(plan => tried.Add(Commands(plan))) is not { } smaller)
            {
                break;
            }

            if (await play(smaller) is { } again && again.Findings.Any(IsSame))
            {
                smallest = again with { Findings = [.. again.Findings.OrderByDescending(IsSame)] };
            }
        }

        return smallest;

        bool IsSame(Finding finding) => finding.Subject == Findings[0].Subject;

        static string Commands(Plan plan) => string.Join('\n', plan.Steps().SelectMany(step => step.Lines));
    }

    public IEnumerable<string> Summary()
    {
        Finding[] shown = [.. Findings.Where((finding, index) => index < FindingsMax || finding.Probe is null)];
        string count = shown.Length < Findings.Length ? $"{shown.Length} of {Findings.Length}" : $"{shown.Length}";
        string steps = string.Join(", ", Played.Select(step => step.Title));
        return [$"{count} findings after {steps}", .. shown.Select(one => $"  {one}")];
    }

    /// <summary>The question follows every step, because an event can break only a UDP flow that exists.</summary>
    public IEnumerable<string> Script()
    {
        Line look = Findings[0].Probe is { } probe
            ? probe.Client.Ask(probe.Question(AddressCommand(probe.Target)))
            : new(null, "for host in 1 2 3; do lab/docker $host ps -a; lab/meshnet $host status; done");
        IEnumerable<string> steps = Played.SelectMany(step => (string[])
            [$"# {step.Title}", .. step.Lines.Select(line => $"{line}"), $"sleep 10; {look}"]);
        string finding = $"{Findings[0]}".ReplaceLineEndings(" ");
        return [.. steps, $"# Here the test found: {finding}", "# lab/down removes the lab."];
    }

    /// <summary>A container's address differs from run to run, so the script asks the container for it.</summary>
    private string AddressCommand(string target) => target.Split('@', '.') is [var name, var network, var family]
        ? $"$({Played[^1].After.Find(name)!.Docker($"exec {name} dig +short {name}.{network}")} "
            + (family == "ipv4" ? "A)" : "AAAA)")
        : target;

    /// <summary>The largest cuts come first, because a replay can take a minute.</summary>
    private IEnumerable<Plan> SmallerPlans()
    {
        Plan played = Enumerable.Range(0, Plan.Incidents.Length + 1)
            .Select(count => Plan with { Incidents = Plan.Incidents[..count], Import = null, Restore = null })
            .Append(Plan with { Restore = null })
            .FirstOrDefault(plan => plan.Steps().Count >= Played.Length, Plan);
        Incident[] last = played is { Import: null, Restore: null } ? [.. played.Incidents.TakeLast(1)] : [];
        Plan bare = played with { Upgraded = [], Incidents = last };
        Container[] named = [.. Plan.Containers.Where(one => one.Names.Intersect(Findings[0].Involved).Any())];
        Container[] related = [.. Plan.Containers.Where(one => named.Contains(one)
            || one.Networks.Any(network => network == played.Import?.Bridge)
            || last.Any(incident => incident.Container == one.Name)
            || one.Published.Concat(one.Ingress).Any(mapping => mapping.Port == Findings[0].Probe?.Port))];
        yield return bare with { Containers = named };
        yield return bare with { Containers = related };
        yield return played with { Containers = related };
        IEnumerable<Container> neighbours = Plan.Containers.Where(one => named.Any(other => other.Host == one.Host));
        yield return bare with { Containers = [.. neighbours] };
        Container[] others = [.. Plan.Containers.Except(named)];
        for (int size = (others.Length + 1) / 2; size > 0; size /= 2)
        {
            foreach (Container[] dropped in others.Chunk(size))
            {
                yield return played with { Containers = [.. Plan.Containers.Except(dropped)] };
            }
        }

        foreach (Incident dropped in played.Incidents)
        {
            yield return played with { Incidents = [.. played.Incidents.Except([dropped])] };
        }
    }
}
