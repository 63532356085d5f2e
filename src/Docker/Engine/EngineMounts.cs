using System.Diagnostics;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Reaches mounts that only dockerd sees. From a snap, or with systemd's <c>PrivateMounts=</c> or <c>MountFlags=</c>, it runs in its own mount namespace, and a
/// container's SandboxKey is an empty file for everyone else. Thread-safe.
/// </summary>
/// <param name="proc">Where procfs is.</param>
public sealed class EngineMounts(string proc = "/proc")
{
    /// <summary>The kernel's own limit for one path.</summary>
    private const int SymlinksMax = 40;

    /// <summary>A starting container is polled every few milliseconds, which is too often to read procfs.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private string[] _engines = [];
    private string[] _separate = [];
    private long? _searchedAt;

    public static EngineMounts OfThisHost { get; } = new();

    /// <summary>Whether dockerd had its own mount namespace when it was last seen. Its containers may outlive it.</summary>
    public bool AreSeparate => Volatile.Read(ref _separate).Length > 0;

    /// <summary>How this process reaches a path that dockerd named; nothing if both see the same mounts.</summary>
    public IEnumerable<string> Translate(string path) => Roots().Select(root => root + Resolve(root, path));

    private string[] Roots()
    {
        lock (_gate)
        {
            if (_searchedAt is not { } last || Stopwatch.GetElapsedTime(last) >= SearchInterval)
            {
                Search();
                _searchedAt = Stopwatch.GetTimestamp();
            }

            return _separate.Length == 0 ? [] : [.. _separate.Intersect(_engines).Select(engine => $"{engine}/root")];
        }
    }

    private void Search()
    {
        if (_engines.Length == 0 || !_engines.All(IsEngine))
        {
            _engines = [.. Directory.EnumerateDirectories(proc).Where(IsEngine)];
            _separate = _engines.Length == 0 ? _separate : [.. _engines.Where(engine => !Shares(engine, "mnt"))];
        }
    }

    /// <summary>Distributions call it dockerd, dockerd-current or .dockerd-wrapped. One in another network namespace runs inside a container.</summary>
    private bool IsEngine(string process) =>
        char.IsAsciiDigit(Path.GetFileName(process)[0]) && Read(() => File.ReadAllText($"{process}/comm"))?.Contains("dockerd", StringComparison.Ordinal) == true
        && Shares(process, "net");

    private bool Shares(string process, string kind) => TargetOf($"{process}/ns/{kind}") == TargetOf($"{proc}/self/ns/{kind}");

    /// <summary>Follows symlinks within <paramref name="root"/>. The kernel would follow an absolute one, such as /var/run, back into this process's root.</summary>
    private static string Resolve(string root, string path)
    {
        string resolved = "/";
        Stack<string> rest = new(Enumerable.Reverse(path.Split('/')));
        for (int symlinks = 0; rest.TryPop(out string? step);)
        {
            string next = Path.GetFullPath(Path.Combine(resolved, step));
            if (next != "/" && TargetOf(root + next) is { } target && symlinks++ < SymlinksMax)
            {
                resolved = target.StartsWith('/') ? "/" : resolved;
                Array.ForEach([.. Enumerable.Reverse(target.Split('/'))], rest.Push);
            }
            else
            {
                resolved = next;
            }
        }

        return resolved;
    }

    private static string? TargetOf(string link) => Read(() => new FileInfo(link).LinkTarget);

    private static string? Read(Func<string?> read)
    {
        try
        {
            return read();
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The process has just exited, or belongs to someone whom this one may not inspect.
            return null;
        }
    }
}
