using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>What <c>meshnet key status</c> shows.</summary>
/// <param name="Key">A number that rises with every change, and a fingerprint of the secret.</param>
/// <param name="MadeBy">The host that made it; empty for the one that the mesh began with.</param>
/// <param name="Seconds">How long this host has had it, at most since its daemon started.</param>
/// <param name="Error">Why this host has no newer key although there is one, or empty.</param>
public sealed record KeyStatus(string Key, string MadeBy, long Seconds, [property: JsonPropertyName("Trouble")] string Error, ImmutableArray<HostKeyRow> Hosts)
{
    /// <summary>Between hosts that answer, a change takes seconds.</summary>
    private const long StuckAfterSeconds = 30;

    private IEnumerable<string> Waits => Hosts.Where(host => host.Reachable && host.Progress is HostKeyRow.Lacks or HostKeyRow.Has).Select(host => host.Name);

    /// <summary>Some host that can be reached does not use the newest key yet.</summary>
    public bool IsChanging => Waits.Any();

    public string Describe() => IsChanging
        ? $"the mesh's key is being changed to {Key}; not all use it yet: {string.Join(", ", Waits)}"
        : $"the mesh uses key {Key}{(MadeBy.Length == 0 ? "" : $", made on {MadeBy}")}";

    /// <summary>What somebody has to do something about.</summary>
    public IEnumerable<string> Problems()
    {
        if (Error.Length > 0)
        {
            yield return Error;
        }

        if (IsChanging && Seconds >= StuckAfterSeconds)
        {
            yield return $"{Describe()}: see their status; a host that is gone for good is removed by 'meshnet node rm'";
        }

        foreach (HostKeyRow host in Hosts.Where(host => host.Progress == HostKeyRow.LeftOut))
        {
            yield return $"{host.Name} joined with an old token while the mesh's key was being changed, and is shut out: run 'meshnet reset --force' there, "
                + "start the daemon, and join with what 'meshnet token' prints here";
        }
    }

    /// <summary>What goes on, or will come right by itself.</summary>
    public IEnumerable<string> Notices()
    {
        if (IsChanging && Seconds < StuckAfterSeconds)
        {
            yield return Describe();
        }

        string[] away = [.. Hosts.Where(host => !host.Reachable && host.Progress == HostKeyRow.Lacks).Select(host => host.Name)];
        if (away.Length > 0)
        {
            yield return $"the mesh's key was changed while {string.Join(", ", away)} could not be reached: "
                + "a host that comes back within seven days, and has missed no more than four changes, gets it by itself";
        }
    }
}

/// <param name="Progress">One of the constants.</param>
public sealed record HostKeyRow(string Id, string Name, bool Reachable, string Progress)
{
    public const string Uses = "uses it";
    public const string Has = "has it";
    public const string Lacks = "lacks it";
    public const string LeftOut = "shut out";
}
