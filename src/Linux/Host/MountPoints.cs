namespace MeshNet.Linux.Host;

/// <summary>Where file systems are mounted, from mountinfo (proc(5)).</summary>
public static class MountPoints
{
    private const int MountPointField = 4;

    /// <summary>Other types are in memory, shared with other hosts, or may be either, as those of FUSE.</summary>
    private static readonly string[] s_diskTypes =
        ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "vfat", "exfat", "ntfs3", "fuseblk"];

    /// <summary>True for a directory that a file system is mounted on: it can be emptied but not removed.</summary>
    public static bool Contains(string path)
    {
        string wanted = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return File.ReadLines("/proc/self/mountinfo").Select(line => Unescape(line.Split(' ')[MountPointField])).Contains(wanted);
    }

    /// <summary>The mount points of file systems on this host's own disks.</summary>
    /// <param name="mounts">The lines of a process's mountinfo, in which the type follows a lone hyphen.</param>
    public static IEnumerable<string> OnDisks(IEnumerable<string> mounts) =>
        from line in mounts
        let fields = line.Split(' ')
        let type = fields.Skip(MountPointField).SkipWhile(field => field != "-").ElementAtOrDefault(1)
        where s_diskTypes.Contains(type)
        select Unescape(fields[MountPointField]);

    private static string Unescape(string field) => field.Replace("\\040", " ", StringComparison.Ordinal);
}
