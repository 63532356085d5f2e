using MeshNet.Linux.Tests.Support;

namespace MeshNet.Lab.Tests;

/// <summary>What the lab's scripts say to a wrong word, without a lab.</summary>
public sealed class ScriptTests
{
    private static readonly string Scripts = Path.Combine(DockerLab.RepositoryRoot(), "lab");

    public static TheoryData<string> Names =>
        new("up", "down", "docker", "exec", "meshnet", "cut", "heal", "stop", "start", "crash", "boot", "site", "neighbour", "demo", "pictures");

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Every_script_explains_itself(string name)
    {
        string help = (await Command.Run(Path.Combine(Scripts, name), ["--help"])).Output;
        Assert.StartsWith($"usage: lab/{name}", help);
        Assert.Contains("--prefix", help);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Every_script_refuses_a_prefix_that_is_too_long_for_link_names(string name)
    {
        (await Command.Run(Path.Combine(Scripts, name), ["--prefix", "much-too-long-", "1"])).Complains("prefix");
    }

    [Theory]
    [InlineData("0", "'0' is not a number of hosts")]
    [InlineData("many", "'many' is not a number of hosts")]
    [InlineData("--underlay=ipx", "'ipx' is not an underlay")]
    [InlineData("--mtu=100", "'100' is not an MTU")]
    [InlineData("--engine=19", "'19' is not an engine")]
    [InlineData("--engine=20.10+containerd", "'20.10+containerd' is not an engine")]
    [InlineData("--engine=28,", "'28,' names no engine")]
    [InlineData("--site=home", "'home' is not a site")]
    [InlineData("--site=home:full=2", "'full' is not a kind of site")]
    [InlineData("--site=switch=2", "the name 'switch' is taken")]
    [InlineData("--site=home=1", "docker-node1 cannot be in a site")]
    [InlineData("--site=home=2,2", "docker-node2 is named twice")]
    [InlineData("--site=home=4", "there is no docker-node4")]
    [InlineData("--fast", "unknown option --fast")]
    public async Task Up_names_what_is_wrong_and_makes_nothing(string argument, string expected)
    {
        (await Command.Run(Path.Combine(Scripts, "up"), ["--prefix", "bad-", argument])).Complains(expected);
        Assert.False(Directory.Exists("/var/tmp/bad-lab"));
    }

    [PrivilegedFact]
    public async Task Neighbour_names_what_is_wrong()
    {
        string script = Path.Combine(Scripts, "neighbour");
        (await Command.Run(script, ["1", "start"])).Complains("name the neighbours to start");
        (await Command.Run(script, ["1", "start", "vpn", "ufw"])).Complains("'ufw' is not a neighbour");
        (await Command.Run(script, ["1", "restart", "vpn"])).Complains("'restart vpn' is not an action");
    }

    [PrivilegedFact]
    public async Task Two_do_not_make_one_lab_at_once()
    {
        const string Lock = "/run/lock/two-lab";
        try
        {
            // As another lab/up would: .NET takes the same kind of lock for a file that it shares with nobody.
            await using FileStream held = new(Lock, FileMode.Create, FileAccess.Write, FileShare.None);
            held.Write("4242\n"u8);
            held.Flush();

            (await Command.Run(Path.Combine(Scripts, "up"), ["--prefix", "two-"])).Complains("process 4242", "'two-'", "--prefix");
            Assert.False(Directory.Exists("/var/tmp/two-lab"));
        }
        finally
        {
            File.Delete(Lock);
        }
    }

    [PrivilegedFact]
    public async Task A_command_without_a_lab_says_how_to_get_one()
    {
        (await Command.Run(Path.Combine(Scripts, "docker"), ["--prefix", "none-", "1", "ps"])).Complains("lab/up");
    }
}
