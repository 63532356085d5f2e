using System.Text;
using MeshNet.Linux.Host;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Docker;

public sealed class ProcFileFuzzTests
{
    private const string Sample = """
        1 0 0:50 / / rw,relatime - overlay overlay rw
        2 1 8:1 /var/lib/docker/volumes/db/_data /my\040data rw,relatime master:1 - ext4 /dev/sda1 rw
        3 1 0:51 /tank/files /files rw - zfs tank rw
        4 1 0:52 / /shared rw,relatime - nfs4 nas:/export rw,addr=192.0.2.1
        5 1 0:53 / /cloud rw - fuse.rclone ext4 rw
        6 1 0:25 /app /run/app rw shared:5 master:2 - tmpfs tmpfs rw
        """;

    [Fact]
    public void Only_the_hosts_own_disks_count() =>
        Assert.Equal(
            ["/", "/my data", "/files"],
            Mount.Parse(Sample.Split('\n')).Where(mount => mount.IsOnDisk).Select(mount => mount.Point));

    [Fact]
    public void A_damaged_line_is_read_or_skipped()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string[] lines = Encoding.UTF8.GetString(Fuzz.Damage(random, Encoding.UTF8.GetBytes(Sample))).Split('\n');
            Assert.InRange(Mount.Parse(lines).Count(), 0, lines.Length);
        }
    }

    [Fact]
    public void No_name_of_a_process_hides_its_fields()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string name = Encoding.UTF8.GetString(Fuzz.Damage(random, "a) S 1 (b"u8));
            ProcessStat stat = new($"41 ({name}) S 7 41 41 0 -1 4194560\n");
            Assert.Equal((7, true, null), (stat.Parent, stat.HasExecuted, stat.ArgumentsStart));
        }
    }
}
