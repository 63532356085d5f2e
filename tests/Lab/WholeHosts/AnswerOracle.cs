using System.Diagnostics;
using System.Text.Json.Nodes;

namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Compares the hosts with the <see cref="Model"/>: what exists, who answers, and what status says.</summary>
/// <param name="lasting">The notices that earlier steps in this lab have caused.</param>
internal sealed class AnswerOracle(DockerLab lab, World world, IReadOnlySet<(int Host, string Code)> lasting)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private static readonly string s_who = Path.Combine(DockerLab.RepositoryRoot(), "artifacts", "who");
    private static readonly string[] s_conflictCodes = ["ingress-port-conflict", "ingress-port-unavailable"];

    /// <summary>Waits until the hosts agree with the model, and gives the differences that stay.</summary>
    public async Task<Finding[]> Check(bool isAfterUpgrade)
    {
        Probe[] all = [.. Model.Probes(world)];
        int rounds = 0;
        if (isAfterUpgrade)
        {
            // The last release's rules, with their faults, hold until the new daemon's first pass. A flow that began
            // under them would keep its container.
            Probe[] single =
            [
                .. all.Where(probe => probe is { IsFlow: false, IsForbiddenLookup: false })
                    .Select(probe => probe with { Owners = null, MayLag = true }),
            ];
            if (await Settle(single) is { Length: > 0 } wrong)
            {
                return wrong;
            }

            rounds = 0;
        }

        Finding[] findings = await Settle(all);

        // A port that was closed while the hosts recovered may have opened since.
        if (findings.Length == 0 && rounds > 1)
        {
            findings = await Settle(all);
        }

        return findings;

        async Task<Finding[]> Settle(Probe[] pending)
        {
            Stopwatch clock = Stopwatch.StartNew();
            while (true)
            {
                rounds++;
                bool isLast = clock.Elapsed > LabTimeout.With(Nat.NatLab.Timeout);
                Inventory inventory = await Inventory.Read(lab, world);
                Finding[] found = [.. inventory.Findings];
                if (found.Length == 0)
                {
                    found = await Ask(pending, inventory);
                    pending = [.. found.Select(finding => finding.Probe!)];
                }

                found = [.. await Wiretap.Take(lab), .. found];
                found = [.. found.OrderByDescending(one => one.IsFinal), .. await JudgeStatus(found.Length > 0)];
                if (found.Length == 0 || found[0].IsFinal || isLast)
                {
                    return found;
                }

                await Task.Delay(s_pause);
            }
        }
    }

    private async Task<Finding[]> Ask(Probe[] probes, Inventory inventory)
    {
        Finding[][] found = await Task.WhenAll(probes.GroupBy(probe => probe.Client).Select(AskFrom));
        return [.. found.SelectMany(findings => findings)];

        async Task<Finding[]> AskFrom(IGrouping<Client, Probe> asked)
        {
            IEnumerable<string> questions = asked.Select(probe => probe.Question(Resolve(probe.Target)!));
            CommandResult run = await Command.Run("nsenter", [.. Enter(asked.Key, inventory), "ask", .. questions]);
            string[] lines = run.Lines;
            Assert.Equal(asked.Count(), lines.Length);
            return [.. asked.Zip(lines, (probe, line) => probe.Judge(line, Resolve(probe.Source))).OfType<Finding>()];
        }

        string? Resolve(string? target) =>
            target is null ? null : inventory.Addresses.GetValueOrDefault(target, target);
    }

    /// <summary>The arguments of nsenter, which costs a fraction of <c>docker exec</c>.</summary>
    private string[] Enter(Client client, Inventory inventory)
    {
        if (client.Container is { } container)
        {
            string process = inventory.Processes[container.Name];
            return [$"--net={process}/ns/net", $"--mount={process}/ns/mnt", "/usr/bin/who"];
        }

        string outer = client == Client.Lan ? lab.RouterNamespace(1) : lab.OutsideNamespace;
        return [$"--net={(client.Host is { } host ? lab.Hosts[host - 1].NetworkNamespace : outer)}", s_who];
    }

    private async Task<Finding[]> JudgeStatus(bool isBroken)
    {
        List<Reported> problems = [];
        List<Reported> notices = [];
        foreach (LabHost host in Topology.Members.Select(number => lab.Hosts[number - 1]))
        {
            string json = await host.AskMesh("status");
            problems.AddRange(json.Length == 0 ? [new(host.Number, "no answer", "")] : Read("ProblemDetails"));
            notices.AddRange(json.Length == 0 ? [] : Read("NoticeDetails"));

            IEnumerable<Reported> Read(string list) =>
                from problem in JsonNode.Parse(json)![list]!.AsArray()
                select new Reported(host.Number, $"{problem["Code"]}", $"{problem["Message"]}");
        }

        // A stopped copy counts too, because it may come back.
        bool hasSplitData = Projects.HasSplitData(world);
        if (hasSplitData && problems.RemoveAll(problem => problem.Code == "compose-data-split") == 0)
        {
            return [new("status", "no host reports that a database has two copies", [])];
        }

        problems.RemoveAll(one => one.Code == "service-name-unanswered" && Projects.IsAmbiguousOn(world, one.Host));
        if (problems.Count == 0 && (isBroken || world.Rival is not null))
        {
            return [new("status", "no host reports a problem, despite a wrong result or a port conflict", [])];
        }

        problems.RemoveAll(IsAboutLost);
        notices.RemoveAll(IsAboutLost);
        notices.RemoveAll(notice => Model.Explains(world, notice) || lasting.Contains((notice.Host, notice.Code)));
        return
        [
            .. from problem in problems.Concat(notices)
               where world.Rival is null || !s_conflictCodes.Contains(problem.Code)
               select new Finding($"status has {problem.Code}", $"{problem}", problem.Words),
        ];

        bool IsAboutLost(Reported one) => one.Code == "service-failed"
            && one.Message.Contains("has exited with code 255", StringComparison.Ordinal)
            && world.Containers.Where(container => container is { IsRunning: false, Restart: "no" })
                .Any(lost => one.Words.Contains(lost.Name));
    }
}
