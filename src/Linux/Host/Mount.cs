namespace MeshNet.Linux.Host;

/// <summary>A line of mountinfo (proc(5)).</summary>
/// <param name="Root">A directory of the file system, or a name such as <c>net:[4026532001]</c>.</param>
public sealed record Mount(string Root, string Point, string Type)
{
    /// <summary>Other types are in memory, shared with other hosts, or may be either, as those of FUSE.</summary>
    private static readonly string[] s_diskTypes =
        ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "vfat", "exfat", "ntfs3", "fuseblk"];

    /// <summary>The file system is on this host's own disks.</summary>
    public bool IsOnDisk => s_diskTypes.Contains(Type);

    /// <summary>Leaves out lines of another form.</summary>
    public static IEnumerable<Mount> Parse(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            // The number of fields before the lone hyphen varies.
            if (line.Split(" - ", 2) is [var place, var system]
                && place.Split(' ') is [_, _, _, var root, var point, ..])
            {
                yield return new(root, point.Replace("\\040", " ", StringComparison.Ordinal), system.Split(' ')[0]);
            }
        }
    }

    /// <summary>True for a directory that a file system is mounted on: it can be emptied but not removed.</summary>
    public static bool IsAt(string path)
    {
        string wanted = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return Parse(File.ReadLines("/proc/self/mountinfo")).Any(mount => mount.Point == wanted);
    }
}
