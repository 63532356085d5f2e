using System.Text.Json.Serialization;
using MeshNet.Protocol.Keys;

namespace MeshNet.Contracts;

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

    /// <summary>The problems and notices of a rotation, apart from <see cref="Error"/>.</summary>
    public IEnumerable<Problem> Problems()
    {
        if (IsChanging && Seconds >= StuckAfterSeconds)
        {
            yield return KeyProblems.RotationStuck.Raise("", Describe());
        }

        foreach (HostKeyRow host in Hosts.Where(host => host.Progress == HostKeyRow.LeftOut))
        {
            yield return KeyProblems.HostLockedOut.Raise(host.Name, host.Name);
        }

        string[] away = [.. Hosts.Where(host => !host.Reachable && host.Progress == HostKeyRow.Lacks).Select(host => host.Name)];
        if (away.Length > 0)
        {
            yield return KeyProblems.HostsAway.Raise("", Printable.List(away));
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
