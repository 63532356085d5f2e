using MeshNet.Protocol.Tests.Keys;

namespace MeshNet.Protocol.Tests.Lifecycle;

/// <summary>What removals print, and which hosts their arguments mean.</summary>
public sealed class RemovalAdviceTests
{
    [Fact]
    public void Locking_half_of_the_voters_out_prints_the_command_that_finishes_it()
    {
        LockoutMesh mesh = new(4);
        Array.ForEach([2, 3], mesh.Cluster.Stop);
        Assert.Contains("when 3 of the 4 voters", Run(mesh, new(["host3"], AssertOff: false, Force: true)));

        string advice = Run(mesh, new(["host4"], AssertOff: false, Force: true));

        string ids = string.Join(' ', mesh.Cluster.Nodes.Skip(2).Order().Select(id => id.ToShortString()));
        Assert.Contains($"run 'meshnet node rm {ids} --assert-off'", advice);
        Assert.DoesNotContain("voters can be reached", advice);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_forced_removal_names_the_host_of_the_command_whoever_completes_it(int author)
    {
        LockoutMesh mesh = new(5);
        Array.ForEach([2, 3, 4], mesh.Cluster.Stop);
        mesh.Remove(author, 4, assertOff: false, force: true);
        mesh.Pass(10);
        mesh.Cluster.Stop(author);
        Array.ForEach([2, 3], mesh.Boot);
        mesh.Pass(30);

        Assert.Equal($"host{author + 1}", mesh.Cluster.Ask<EpochReport>(3, GetEpoch.Instance).Removals.Single().By);
    }

    [Fact]
    public void An_ambiguous_name_says_which_host_is_being_removed()
    {
        LockoutMesh mesh = new(4);
        mesh.Describe(2, record => record with { Name = "host4" });
        mesh.Pass(5);
        Array.ForEach([2, 3], mesh.Cluster.Stop);
        mesh.Remove(0, 3, assertOff: false, force: true);
        mesh.Pass(15);

        long request = mesh.Cluster.Send(0, new RemoveNodes(["host4"], AssertOff: true));

        string reason = Assert.IsType<Refused>(mesh.Cluster.Answer(request)).Reason;
        Assert.Contains($"{mesh.Cluster.Nodes[3].ToShortString()} (being removed)", reason);
    }

    [Fact]
    public void A_replacement_succeeds_if_the_former_identity_is_unknown_or_already_removed()
    {
        LockoutMesh mesh = new(3);
        Assert.StartsWith("no former identity", Run(mesh, new(["host1"], AssertOff: true) { IsReplacement = true }));

        mesh.Cluster.Stop(2);
        Run(mesh, new(["host3"], AssertOff: true));
        mesh.Describe(0, record => record with { Name = "host3" });

        Assert.StartsWith(
            "the former host3 was removed", Run(mesh, new(["host3"], AssertOff: true) { IsReplacement = true }));
    }

    [Fact]
    public void Without_a_majority_a_namesake_of_this_host_is_also_called_former()
    {
        LockoutMesh mesh = new(4);
        Array.ForEach([2, 3], mesh.Cluster.Stop);
        mesh.Describe(0, record => record with { Name = "host3" });
        mesh.Pass(15);
        RemoveNodes removal = new([$"{mesh.Cluster.Nodes[2]}"], AssertOff: false);

        long request = mesh.Cluster.Send(0, removal);
        mesh.Pass(15);

        Assert.Contains("removing the former host3 needs", Assert.IsType<Refused>(mesh.Cluster.Answer(request)).Reason);
        Assert.StartsWith("the former host3 is locked out", Run(mesh, removal with { Force = true }));
    }

    [Fact]
    public void A_replacement_without_a_majority_names_the_other_hosts_and_no_flag_that_its_command_lacks()
    {
        LockoutMesh mesh = new(3);
        Array.ForEach([1, 2], mesh.Cluster.Stop);
        mesh.Describe(0, record => record with { Name = "host3" });
        mesh.Pass(15);
        NodeId former = mesh.Cluster.Nodes[2];

        long request = mesh.Cluster.Send(0, new RemoveNodes([$"{former}"], AssertOff: true) { IsReplacement = true });

        string reason = Assert.IsType<Refused>(mesh.Cluster.Answer(request)).Reason;
        Assert.Contains("(no answer from host2)", reason);
        Assert.EndsWith($"'meshnet node rm host2 {former.ToShortString()} --assert-off'", reason);
    }

    [Fact]
    public void A_replacement_accepts_an_unknown_id_but_not_an_unknown_name()
    {
        LockoutMesh mesh = new(3);

        Assert.StartsWith("no former", Run(mesh, new(["0badcafe"], AssertOff: true) { IsReplacement = true }));
        long mistyped = mesh.Cluster.Send(0, new RemoveNodes(["hots2"], AssertOff: true) { IsReplacement = true });
        Assert.StartsWith("there is no host", Assert.IsType<Refused>(mesh.Cluster.Answer(mistyped)).Reason);
    }

    [Fact]
    public void A_name_may_differ_in_case_and_lack_its_domain_but_an_exact_one_comes_first()
    {
        LockoutMesh mesh = new(5);
        mesh.Describe(2, record => record with { Name = "Edge.example.org" });
        mesh.Describe(3, record => record with { Name = "db" });
        mesh.Describe(4, record => record with { Name = "db.example.org" });
        mesh.Pass(5);
        Array.ForEach([2, 3], mesh.Cluster.Stop);

        Assert.StartsWith("Edge.example.org was removed", Run(mesh, new(["edge"], AssertOff: true)));
        Assert.StartsWith("db was removed", Run(mesh, new(["db"], AssertOff: true)));
        Assert.StartsWith("db was removed", Run(mesh, new(["db"], AssertOff: true)));
    }

    private static string Run(LockoutMesh mesh, RemoveNodes command)
    {
        long request = mesh.Cluster.Send(0, command);
        mesh.Pass(15);
        return Assert.IsType<NodesRemoved>(mesh.Cluster.Answer(request)).Text;
    }
}
