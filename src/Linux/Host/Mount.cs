using Microsoft.Win32.SafeHandles;
using Tmds.Linux;

namespace MeshNet.Linux.Host;

/// <summary>A line of mountinfo (proc(5)).</summary>
/// <param name="Root">A directory of the file system, or a name such as <c>net:[4026532001]</c>.</param>
public sealed record Mount(string Root, string Point, string Type)
{
    private static readonly string[] s_memoryTypes =
    [
        "tmpfs", "ramfs", "devtmpfs", "devpts", "proc", "sysfs", "cgroup", "cgroup2", "mqueue", "hugetlbfs", "bpf",
        "debugfs", "tracefs", "securityfs", "configfs", "nsfs",
    ];

    private static readonly string[] s_sharedTypes =
    [
        "nfs", "nfs4", "cifs", "smb3", "ceph", "9p", "virtiofs", "afs", "gfs2", "ocfs2", "lustre", "beegfs",
        "fuse.glusterfs", "fuse.ceph-fuse", "fuse.juicefs", "fuse.seaweedfs", "fuse.sshfs", "fuse.rclone", "fuse.s3fs",
    ];

    /// <summary>Unique among the mounts of all namespaces.</summary>
    public int Id { get; init; }

    /// <summary>
    /// The file system is on this host's own disks. An unknown type counts, because taking local data for shared would
    /// split a client's writes in silence.
    /// </summary>
    public bool IsOnDisk => !s_memoryTypes.Contains(Type) && !IsShared;

    /// <summary>It is a known network or cluster file system.</summary>
    public bool IsShared => s_sharedTypes.Contains(Type);

    /// <summary>Leaves out lines of another form.</summary>
    public static IEnumerable<Mount> Parse(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            // The number of fields before the lone hyphen varies.
            if (line.Split(" - ", 2) is [var place, var system]
                && place.Split(' ') is [var number, _, _, var root, var point, ..]
                && int.TryParse(number, CultureInfo.InvariantCulture, out int id))
            {
                string path = point.Replace("\\040", " ", StringComparison.Ordinal);
                yield return new(root, path, system.Split(' ')[0]) { Id = id };
            }
        }
    }

    /// <summary>The mount that a path leads to in a container, whose symbolic links start at its own root.</summary>
    /// <returns>Null unless the path is a directory or a regular file, and the container still runs.</returns>
    public static unsafe int? FindIdOfData(string root, string path)
    {
        using SafeFileHandle file = new(PathCalls.OpenInRoot(root, path), ownsHandle: true);
        if (file.IsInvalid)
        {
            return null;
        }

        using BorrowedDescriptor used = new(file);
        stat status;
        if (LibC.fstat(used, &status) != 0 || !(LibC.S_ISDIR(status.st_mode) || LibC.S_ISREG(status.st_mode)))
        {
            return null;
        }

        string[] line = File.ReadLines($"/proc/self/fdinfo/{(int)used}").Select(one => one.Split(':'))
            .First(one => one[0] == "mnt_id");
        return int.Parse(line[1], CultureInfo.InvariantCulture);
    }

    /// <summary>True for a directory that a file system is mounted on: it can be emptied but not removed.</summary>
    public static bool IsAt(string path)
    {
        string wanted = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return Parse(File.ReadLines("/proc/self/mountinfo")).Any(mount => mount.Point == wanted);
    }
}
