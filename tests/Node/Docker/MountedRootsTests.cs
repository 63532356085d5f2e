using MeshNet.Docker.Engine;
using MeshNet.Linux.Host;

namespace MeshNet.Node.Tests.Docker;

/// <summary>Over a made-up mountinfo and the files of a made-up engine.</summary>
public sealed class MountedRootsTests : IDisposable
{
    private static readonly string Web = new('a', 64);
    private static readonly string Db = new('b', 64);
    private static readonly string Stopped = new('c', 64);

    private readonly string _root = Directory.CreateTempSubdirectory("mn-mounts-").FullName;

    public void Dispose() => Directory.Delete(_root, true);

    [Fact]
    public void Containers_without_a_mount_are_left_out()
    {
        Keep("overlay2", Web, "11aa");
        Keep("overlay2", Db, "22bb");
        Keep("overlay2", Stopped, "33cc");
        Mount[] mounts = [Line("/proc"), Line($"{_root}/overlay2/22bb/merged"), Line($"{_root}/overlay2/11aa/merged")];
        Assert.Equal<string[]>([Db, Web], [.. MountedRoots.Find(mounts, [Web, Db, Stopped])]);
    }

    [Fact]
    public void Containerds_image_store_names_the_container_itself()
    {
        Directory.CreateDirectory($"{_root}/containers/{Stopped}");
        Mount[] mounts = [Line($"{_root}/rootfs/overlayfs/{Db}"), Line($"{_root}/rootfs/overlayfs/{Web}")];
        Assert.Equal<string[]>([Db, Web], [.. MountedRoots.Find(mounts, [Web, Db, Stopped])]);
    }

    [Fact]
    public void A_driver_that_mounts_nothing_rules_out_nobody_whatever_others_mount() =>
        Assert.Equal<string[]>([Web, Db], [.. MountedRoots.Find([Line("/"), Line($"{_root}/podman/overlay/11aa/merged")], [Web, Db])]);

    [Theory]
    [InlineData("net:[7]", 1)]
    [InlineData("net:[8]", 2)]
    public void A_namespace_that_is_not_mounted_comes_last(string name, int place)
    {
        Mount[] mounts = [Line("/"), new("net:[7]", "/run/docker/netns/ab", "nsfs")];
        Assert.Equal(place, MountedRoots.PlaceOfNamespace(mounts, name));
    }

    private static Mount Line(string mountPoint) => new("/", mountPoint, "overlay");

    private void Keep(string driver, string container, string mount)
    {
        string directory = Directory.CreateDirectory(Path.Combine(_root, "image", driver, "layerdb", "mounts", container)).FullName;
        File.WriteAllText(Path.Combine(directory, "mount-id"), mount);
    }
}
