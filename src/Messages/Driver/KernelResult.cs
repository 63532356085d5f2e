namespace MeshNet.Messages;

/// <summary>Collects what one operation did to the kernel, and what it could not do. A failed step does not stop the others.</summary>
public sealed class KernelResult
{
    private const int DetailsMax = 8;

    /// <summary>One description per object or rule set that was created, changed or removed.</summary>
    public List<string> Edits { get; } = [];

    public List<KernelFault> Faults { get; } = [];

    /// <summary>Table entries that were written. There may be thousands, so they are counted and not described.</summary>
    public int Programmed { get; set; }

    /// <summary>Table entries that were removed.</summary>
    public int Removed { get; set; }

    /// <summary>The number of kernel objects that were touched.</summary>
    public int Count => Edits.Count + Programmed + Removed;

    public bool Succeeded => Faults.Count == 0;

    /// <summary>The kernel was as desired already.</summary>
    public bool IsUnchanged => Count == 0 && Succeeded;

    /// <summary>Joins the first few items, and counts the rest.</summary>
    public static string Summary(string separator, IReadOnlyCollection<string> items) =>
        string.Join(separator, items.Count <= DetailsMax ? items : [.. items.Take(DetailsMax - 1), $"and {items.Count - DetailsMax + 1} more"]);

    /// <param name="edit">Null if nothing had to change.</param>
    public KernelResult Edited(string? edit)
    {
        if (edit is not null)
        {
            Edits.Add(edit);
        }

        return this;
    }

    public KernelResult Failed(KernelObject kind, string key, string message)
    {
        Faults.Add(new(kind, key, message));
        return this;
    }

    /// <summary>Records a failure whose cause and remedy are known.</summary>
    public KernelResult Failed(KernelObject kind, Problem problem)
    {
        Faults.Add(new(kind, problem.Subject, problem.ToString()) { Problem = problem });
        return this;
    }

    /// <summary>
    /// Runs a step and records its failure. Netlink, nftables, iptables and files all fail with IOException, except for a hung program (TimeoutException) and a
    /// read-only file (UnauthorizedAccessException).
    /// </summary>
    public bool Try(KernelObject kind, string key, Action step)
    {
        try
        {
            step();
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or TimeoutException)
        {
            Failed(kind, key, exception.Message);
            return false;
        }
    }

    /// <summary>Runs a step that returns a description of its change, or null if it changed nothing.</summary>
    public bool TryEdit(KernelObject kind, string key, Func<string?> step) => Try(kind, key, () => Edited(step()));

    /// <summary>Adds the result of a later operation.</summary>
    public KernelResult Add(KernelResult next)
    {
        Edits.AddRange(next.Edits);
        Faults.AddRange(next.Faults);
        Programmed += next.Programmed;
        Removed += next.Removed;
        return this;
    }

    /// <summary>The edits, for a log line or an event.</summary>
    public override string ToString() => Summary(", ", [.. Edits, .. Entries("programmed", Programmed), .. Entries("removed", Removed)]);

    private static string[] Entries(string verb, int count) => count == 0 ? [] : [count == 1 ? $"{verb} 1 entry" : $"{verb} {count} entries"];
}

/// <summary>A kernel error on one object.</summary>
/// <param name="Key">Which one: a link's name, a port, a subnet, a file.</param>
/// <param name="Message">The kernel's error text, prefixed with the operation.</param>
public sealed record KernelFault(KernelObject Object, string Key, string Message)
{
    /// <summary>Null if nothing is known beyond the error text.</summary>
    public Problem? Problem { get; init; }
}

/// <summary>The kinds of objects that the data path is made of.</summary>
public enum KernelObject
{
    /// <summary>An overlay's namespace, bridge and VXLAN device, on which its other objects depend.</summary>
    Overlay,

    /// <summary>A bridge in the host's namespace.</summary>
    Bridge,

    /// <summary>A container's veth, with its address and route.</summary>
    Link,

    /// <summary>A neighbour, FDB or routing table entry.</summary>
    Entry,

    /// <summary>Rules of the packet filter.</summary>
    Rules,

    /// <summary>A port of this host.</summary>
    Port,

    /// <summary>A sysctl under /proc/sys, or a missing kernel feature.</summary>
    Setting,

    /// <summary>A file of ours.</summary>
    File,

    /// <summary>The engine is unreachable. That is retried like any fault, but reported only once, by the Docker actor.</summary>
    Engine,
}
