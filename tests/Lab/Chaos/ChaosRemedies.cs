using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests.Chaos;

/// <summary>Runs the removals that status and errors have printed.</summary>
public sealed class ChaosRemedies(DockerLab lab, ChaosJournal journal)
{
    private readonly HashSet<string> _removals = [];

    /// <summary>Remembers the removals that a command or a status asks for.</summary>
    public void Read(CommandResult result)
    {
        const string Advice = "'meshnet node rm ([0-9a-f ]+) --assert-off'";
        _removals.UnionWith(Regex.Matches(result.Stdout + result.Stderr, Advice).Select(one => one.Groups[1].Value));
    }

    /// <summary>Call it when every machine is a member again, so that all former identities are off.</summary>
    /// <returns>The ids whose removal is still asked for.</returns>
    public async Task<string> RemoveFormerIdentities()
    {
        foreach (LabHost host in lab.Hosts)
        {
            Read(await host.MeshNet("status"));
        }

        string asked = string.Join(", ", _removals);
        foreach (string ids in _removals.ToArray())
        {
            CommandResult removal = await lab.Hosts[0].MeshNet(["node", "rm", .. ids.Split(' '), "--assert-off"]);
            journal.Write($"meshnet node rm {ids} --assert-off: {removal.Stdout}{removal.Stderr}".Trim());
            if (removal.Ok || removal.Stderr.Contains("there is no host", StringComparison.Ordinal))
            {
                _removals.Remove(ids);
            }

            Read(removal);
        }

        return asked;
    }
}
