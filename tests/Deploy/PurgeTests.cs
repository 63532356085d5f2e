using System.Text.RegularExpressions;

namespace MeshNet.Deploy.Tests;

/// <summary>`apt purge` and `meshnet reset` on a member of a mesh.</summary>
[Collection(PackagesCollection.Name)]
public sealed class PurgeTests(BuiltPackages packages) : CloudPair(packages)
{
    [LongFact]
    public async Task A_purge_warns_before_it_disconnects_containers_and_leaves_the_mesh()
    {
        string said = (await Second.Shell("meshnet network expose demo; apt-get purge -y meshnet 2>&1")).Output;

        const string InOrder = "(?s)a purge disconnects running containers.*about to be disconnected from the mesh's networks: far.*disconnected far from.*left: ";
        Assert.True(Regex.IsMatch(said, InOrder), said);
        Assert.Equal("far", (await Second.Shell("docker ps --format '{{.Names}}'; if pgrep -x meshnet; then exit 1; fi")).Output);
        await Succeeds(First, "meshnet status --check --json | grep '\"NodesKnown\": 1,'");
    }

    [LongFact]
    public async Task A_host_that_is_reset_as_status_advises_joins_again_and_survives_a_boot()
    {
        string join = (await First.Shell("meshnet token")).Output;

        _ = (await Second.Shell("meshnet reset --force && systemctl start meshnet")).Output;
        await Succeeds(Second, $"{join} --replace deb2");
        await Second.Reboot();

        await Succeeds(Second, "docker run --rm --network demo busybox ping -c 1 -W 1 near");
    }

    [LongFact]
    public async Task A_host_that_was_removed_is_purged_without_further_steps()
    {
        _ = (await Second.Shell("systemctl stop meshnet.socket meshnet.service")).Output;
        await Succeeds(First, "meshnet node rm deb2 --assert-off");
        _ = (await Second.Shell("systemctl start --no-block meshnet")).Output;
        await Succeeds(Second, "meshnet status | grep host-removed");

        string said = (await Second.Shell("apt-get purge -y meshnet 2>&1; test ! -e /var/lib/meshnet")).Output;

        Assert.Contains("removed from its mesh already", said, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task A_host_that_cannot_leave_is_purged_and_names_the_command_that_removes_it()
    {
        _ = (await First.Shell("systemctl stop meshnet.socket meshnet.service")).Output;

        string said = (await Second.Shell("apt-get remove -y meshnet; apt-get purge -y meshnet 2>&1; test ! -e /var/lib/meshnet")).Output;

        Assert.Contains("could not leave its mesh", said, StringComparison.Ordinal);
        _ = (await First.Shell("systemctl start --no-block meshnet")).Output;
        await Succeeds(First, said.Split('\n').Single(line => line.Contains("on another host: ", StringComparison.Ordinal)).Split("on another host: ")[1].Trim());
    }
}
