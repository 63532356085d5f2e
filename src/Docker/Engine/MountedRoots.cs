namespace MeshNet.Docker.Engine;

/// <summary>
/// Finds containers' root file systems in the mount table. The engine's own storage drivers mount <c>ROOT/DRIVER/ID/merged</c> and record a container's ID in
/// <c>ROOT/image/DRIVER/layerdb/mounts/CONTAINER/mount-id</c>; with containerd's image store the mount is <c>ROOT/rootfs/SNAPSHOTTER/CONTAINER</c>.
/// </summary>
internal static class MountedRoots
{
    private const int MountPointField = 4;
    private const string Merged = "merged";

    /// <summary>Filters out containers that are not mounted, provided that the engine's mounts are visible.</summary>
    /// <param name="mounts">Lines of <c>mountinfo</c>.</param>
    public static ImmutableArray<string> Find(IReadOnlyList<string> mounts, ImmutableArray<string> containerIds)
    {
        HashSet<string> mounted = new(StringComparer.Ordinal);
        SortedSet<string> databases = new(StringComparer.Ordinal);
        SortedSet<string> roots = new(StringComparer.Ordinal);
        foreach (string[] point in mounts.Select(line => line.Split(' ').ElementAtOrDefault(MountPointField)?.Split('/') ?? []))
        {
            if (point is [.., var driver, var mount, Merged])
            {
                mounted.Add(mount);
                databases.Add(string.Join('/', [.. point[..^3], "image", driver, "layerdb", "mounts"]));
            }
            else if (point is [.., "rootfs", _, var container])
            {
                mounted.Add(container);
                roots.Add(string.Join('/', point[..^3]));
            }
        }

        bool IsUnmounted(string container) =>
            databases.Any(database => MountOf($"{database}/{container}/mount-id") is { } mount && !mounted.Contains(mount))
            || roots.Any(root => Directory.Exists($"{root}/containers/{container}"));

        return [.. containerIds.Where(container => mounted.Contains(container) || !IsUnmounted(container))];
    }

    private static string? MountOf(string file)
    {
        try
        {
            return File.ReadAllText(file).Trim();
        }
        catch (IOException)
        {
            // The container uses another storage driver, or has been removed.
            return null;
        }
    }
}
