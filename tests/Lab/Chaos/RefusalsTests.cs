namespace MeshNet.Lab.Tests.Chaos;

/// <summary>Which refusals make sense, and which are the same, without a lab.</summary>
public sealed class RefusalsTests
{
    private const string OutOfReach =
        "docker: Error response from daemon: remote: network tight (10.81.0.0/27) has no free address: docker-node2, docker-node5 may "
        + "have a free one but cannot be reached (of its 29 addresses, 9 are in use (9 on docker-node1), 20 held by docker-node2, which cannot be reached).";

    private const string InUse = "docker: Error response from daemon: address 10.81.0.4 is in use by c4-12 on docker-node4.";

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    [Fact]
    public void An_owner_out_of_reach_makes_sense_in_trouble_only_and_an_address_in_use_always()
    {
        Assert.True(Refusals.MakesSense(OutOfReach, error: true));
        Assert.False(Refusals.MakesSense(OutOfReach, error: false));
        Assert.True(Refusals.MakesSense(InUse, error: false));
        Assert.False(Refusals.MakesSense("docker: Error response from daemon: an error occurred", error: true));
    }

    [Fact]
    public void Sentences_that_differ_in_names_and_numbers_are_one()
    {
        Assert.Equal(
            "network tight (A.B.C.D/27) has no free address: HOSTS may have a free one but cannot be reached (COUNTS)",
            Refusals.Sentence(OutOfReach));
        Assert.Equal("address A.B.C.D is in use by NAME on HOSTS", Refusals.Sentence(InUse));
    }

    [Fact]
    public void A_host_in_trouble_now_or_a_moment_ago_excuses_whatever_its_commands_say()
    {
        HostTroubles troubles = new(3, Grace);
        Refusals refusals = new(troubles);
        troubles.Begin(2);
        refusals.Take(2, "run", TimeSpan.FromSeconds(10), "what now?");
        troubles.End(2, TimeSpan.FromSeconds(20));
        refusals.Take(2, "run", TimeSpan.FromSeconds(50), "what now?");
        Assert.Empty(refusals.Senseless);
        Assert.Equal(2, refusals.HostInTrouble);

        refusals.Take(2, "run this", TimeSpan.FromSeconds(51), "what now?");
        refusals.Take(1, "run that", TimeSpan.FromSeconds(20), "what now?");
        Assert.Equal(["run this: what now?", "run that: what now?"], refusals.Senseless);
        Assert.Equal(2, refusals.Counts["what now?"]);
    }

    [Fact]
    public void A_removed_host_may_refuse_commands_until_it_has_joined_again()
    {
        HostTroubles troubles = new(2, TimeSpan.FromSeconds(5));
        Refusals refusals = new(troubles);
        troubles.Remove(1);
        troubles.End(1, TimeSpan.FromSeconds(10));

        refusals.Take(1, "before", TimeSpan.FromSeconds(60), "this host was removed");
        troubles.Rejoin(1, TimeSpan.FromSeconds(70));
        refusals.Take(1, "after", TimeSpan.FromSeconds(80), "this host was removed");

        Assert.Equal(["after: this host was removed"], refusals.Senseless);
    }
}
