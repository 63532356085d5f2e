using MeshNet.Linux.Host;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Finds containers' root file systems in the mount table. The engine's own storage drivers mount <c>ROOT/DRIVER/ID/merged</c> and record a container's ID in
/// <c>ROOT/image/DRIVER/layerdb/mounts/CONTAINER/mount-id</c>; with containerd's image store the mount is <c>ROOT/rootfs/SNAPSHOTTER/CONTAINER</c>.
/// </summary>
internal static class MountedRoots
{
    private const string Merged = "merged";

    /// <summary>Filters out containers that are not mounted, provided that the engine's mounts are visible.</summary>
    /// <returns>In the order in which they were mounted.</returns>
    public static ImmutableArray<string> Find(IReadOnlyList<Mount> mounts, ImmutableArray<string> containerIds)
    {
        Dictionary<string, int> mounted = new(StringComparer.Ordinal);
        SortedSet<string> databases = new(StringComparer.Ordinal);
        SortedSet<string> roots = new(StringComparer.Ordinal);
        foreach (string[] point in mounts.Select(one => one.Point.Split('/')))
        {
            if (point is [.., var driver, var mount, Merged])
            {
                mounted.TryAdd(mount, mounted.Count);
                databases.Add(string.Join('/', [.. point[..^3], "image", driver, "layerdb", "mounts"]));
            }
            else if (point is [.., "rootfs", _, var container])
            {
                mounted.TryAdd(container, mounted.Count);
                roots.Add(string.Join('/', point[..^3]));
            }
        }

        bool IsUnmounted(string container) =>
            databases.Any(database => MountOf($"{database}/{container}/mount-id") is { } mount && !mounted.ContainsKey(mount))
            || roots.Any(root => Directory.Exists($"{root}/containers/{container}"));

        int PlaceOf(string container) => databases.Select(database => MountOf($"{database}/{container}/mount-id"))
            .Append(container).Min(mount => mounted.GetValueOrDefault(mount ?? "", int.MaxValue));

        return [.. containerIds.Where(id => mounted.ContainsKey(id) || !IsUnmounted(id)).OrderBy(PlaceOf)];
    }

    /// <summary>Docker 28 mounts a container's network namespace just before it requests the address.</summary>
    /// <param name="name">Such as <c>net:[4026532001]</c>.</param>
    /// <returns>Its place among the mounts; after all of them if it is not mounted.</returns>
    public static int PlaceOfNamespace(IReadOnlyList<Mount> mounts, string name) =>
        mounts.TakeWhile(mount => mount.Root != name).Count();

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
