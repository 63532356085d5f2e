using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Protocol.Tests.Bootstrap;

public sealed class BootstrapStateMachineTests
{
    private static readonly IPEndPoint Self = IPEndPoint.Parse("192.0.2.9:7947");
    private static readonly IPEndPoint Second = IPEndPoint.Parse("192.0.2.10:7947");
    private static readonly IPEndPoint Third = IPEndPoint.Parse("192.0.2.11:7947");

    private readonly BootstrapStateMachine _machine = new(new(SeedsMin: 2, TimeSpan.FromSeconds(2)), new SplitMix64(1), stored: null);
    private TimeSpan _now;

    [Fact]
    public void One_member_is_enough_to_join_even_if_the_list_is_incomplete() => Assert.Equal(
        new BootstrapEffect.Join(new(5), Third),
        Round(new([Self, Second, Third], "a name does not resolve"), probe => probe.Target.Equals(Third) ? Member(probe, 5) : null));

    [Fact]
    public void Seeds_in_two_meshes_are_not_joined() =>
        AssertWaits(BootstrapProblems.TwoMeshes, new([Second, Third]), probe => Member(probe, probe.Target.Equals(Third) ? 5U : 6U));

    [Fact]
    public void An_outdated_secret_neither_joins_nor_founds() =>
        AssertWaits(BootstrapProblems.SecretOutdated, new([Self, Second]), probe => Member(probe, 5) with { Role = SeedRole.MemberWithOtherKey });

    [Fact]
    public void An_incomplete_list_founds_nothing() => AssertWaits(BootstrapProblems.SeedsUnknown, new([Self, Second], "a name does not resolve"), Voter);

    [Fact]
    public void An_answer_to_another_round_does_not_count() =>
        AssertWaits(BootstrapProblems.SeedsSilent, new([Self, Second]), probe => Voter(probe) with { Round = probe.Round + 1 });

    [Fact]
    public void Addresses_that_lead_to_one_host_count_once() => AssertWaits(
        BootstrapProblems.TooFewSeeds, new([Self, Second]), probe => (SeedAnswer)((BootstrapEffect.Send)_machine.Receive(probe, Self, _now)[^1]).Message);

    [Fact]
    public void A_host_that_is_no_seed_never_founds() => AssertWaits(BootstrapProblems.Founding, new([Second, Third]), Voter);

    [Fact]
    public void A_host_that_has_heard_of_a_mesh_founds_none_when_its_member_falls_silent()
    {
        Round(new([Self, Second]), Voter);
        _machine.Receive(new SeedProbe(1, Self, Third) { Role = SeedRole.Member }, Third, _now);

        AssertWaits(BootstrapProblems.MembersSilent, new([Self, Second]), probe => probe.Target.Equals(Second) ? Voter(probe) : null);
    }

    [Fact]
    public void A_seed_whose_packets_do_not_authenticate_is_named() => AssertWaits(BootstrapProblems.SecretDiffers, new([Self, Second]), _ =>
    {
        _machine.ReceiveUnauthenticated(Second.Address);
        return null;
    });

    [Fact]
    public void Addresses_are_compared_as_numbers_and_a_changed_list_starts_the_margin_again()
    {
        Round(new([Self, Second]), Voter);
        Round(new([Self, Second]), Voter);

        Assert.Equal([false, false, true], Enumerable.Range(0, 3).Select(_ => Round(new([Third, Second, Self]), Voter) is BootstrapEffect.Found).ToArray());
    }

    private static SeedAnswer Member(SeedProbe probe, uint mesh) => new(probe.Round, probe.Target, probe.Target) { Role = SeedRole.Member, Mesh = new(mesh) };

    private static SeedAnswer Voter(SeedProbe probe) =>
        new(probe.Round, probe.Target, probe.Target) { Host = probe.Target.Address.GetAddressBytes()[3], Vote = probe.Ballot, IsReady = true };

    private void AssertWaits(ProblemType reason, SeedList seeds, Func<SeedProbe, SeedAnswer?> answer)
    {
        for (int round = 0; round < 10; round++)
        {
            Assert.Equal(reason, Assert.IsType<BootstrapEffect.Wait>(Round(seeds, answer)).Reason.Type);
        }
    }

    private BootstrapEffect Round(SeedList seeds, Func<SeedProbe, SeedAnswer?> answer)
    {
        foreach (BootstrapEffect.Send send in _machine.BeginRound(seeds, Self, _now).Cast<BootstrapEffect.Send>())
        {
            if (answer((SeedProbe)send.Message) is { } given)
            {
                _machine.Receive(given, send.To, _now);
            }
        }

        _now += BootstrapOptions.Round;
        return _machine.EndRound(_now)[^1];
    }
}
