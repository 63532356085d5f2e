using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>What <c>meshnet key status</c> shows.</summary>
/// <param name="Key">The key's generation number and a fingerprint of the secret.</param>
/// <param name="MadeBy">The host that created it; empty for the mesh's initial key.</param>
/// <param name="Seconds">How long this host has had it, at most since its daemon started.</param>
/// <param name="Error">Why this host lacks a newer key that exists, or empty.</param>
public sealed record KeyStatus(string Key, string MadeBy, long Seconds, [property: JsonPropertyName("Trouble")] string Error, ImmutableArray<HostKeyRow> Hosts)
{
    /// <summary>Among reachable hosts, a rotation takes seconds.</summary>
    private const long StuckAfterSeconds = 30;

    private IEnumerable<string> Waits => Hosts.Where(host => host.Reachable && host.Progress is HostKeyRow.Lacks or HostKeyRow.Has).Select(host => host.Name);

    /// <summary>A reachable host does not use the newest key yet.</summary>
    public bool IsChanging => Waits.Any();

    public string Describe() => IsChanging
        ? $"the mesh's key is being rotated to {Key}; hosts not using it yet: {string.Join(", ", Waits)}"
        : $"the mesh uses key {Key}{(MadeBy.Length == 0 ? "" : $", made on {MadeBy}")}";

    /// <summary>Conditions that need operator action.</summary>
    public IEnumerable<string> Problems()
    {
        if (Error.Length > 0)
        {
            yield return Error;
        }

        if (IsChanging && Seconds >= StuckAfterSeconds)
        {
            yield return $"{Describe()}: see their status; if a host is gone for good, remove it with 'meshnet node rm'";
        }

        foreach (HostKeyRow host in Hosts.Where(host => host.Progress == HostKeyRow.LeftOut))
        {
            yield return $"{host.Name} joined with an old token while the mesh's key was being rotated, and is locked out: run 'meshnet reset --force' there, "
                + "start the daemon, and join with what 'meshnet token' prints here";
        }
    }

    /// <summary>Conditions that resolve by themselves.</summary>
    public IEnumerable<string> Notices()
    {
        if (IsChanging && Seconds < StuckAfterSeconds)
        {
            yield return Describe();
        }

        string[] away = [.. Hosts.Where(host => !host.Reachable && host.Progress == HostKeyRow.Lacks).Select(host => host.Name)];
        if (away.Length > 0)
        {
            yield return $"the mesh's key was rotated while {string.Join(", ", away)} could not be reached: "
                + "a host that comes back within seven days, and has missed no more than four rotations, gets it automatically";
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
