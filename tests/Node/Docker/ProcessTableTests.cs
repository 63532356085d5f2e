using MeshNet.Docker.Engine;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Docker;

public sealed class ProcessTableTests
{
    [Theory]
    [InlineData("0::/system.slice/docker-ID.scope")]
    [InlineData("4:pids:/docker/ID\n0::/")]
    [InlineData("0::/../machine.slice/libpod-ID.scope/container")]
    public void A_container_runs_while_any_process_is_in_its_cgroup(string cgroups)
    {
        string[] ids = [new('a', 64), new('b', 64)];
        using TemporaryDirectory root = new();
        string[] processes = [Path.Combine(root.Path, "7"), Path.Combine(root.Path, "8")];
        ProcessTable table = new(root.Path);
        foreach (string process in processes)
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(process).FullName, "cgroup"), cgroups.Replace("ID", ids[0], StringComparison.Ordinal));
            SetMounts(process, "mnt:[1]");
            Assert.Equal(ids[0], Assert.Single(table.FindRunning(ids)));
        }

        Directory.Delete(processes[0], recursive: true);
        Assert.Single(table.FindRunning([ids[0]]));
        File.WriteAllText(Path.Combine(processes[1], "cgroup"), "0::/another");
        SetMounts(processes[1], "mnt:[2]");
        Assert.Empty(table.FindRunning([ids[0]]));
    }

    private static void SetMounts(string process, string mounts)
    {
        string link = Path.Combine(Directory.CreateDirectory(Path.Combine(process, "ns")).FullName, "mnt");
        File.Delete(link);
        File.CreateSymbolicLink(link, mounts);
    }
}
