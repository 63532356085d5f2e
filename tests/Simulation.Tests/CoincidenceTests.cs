using MeshNet.Simulation.Coincidences;

namespace MeshNet.Simulation.Tests;

/// <summary>A sample of the coincidences. The release tests run all.</summary>
public sealed class CoincidenceTests
{
    public static TheoryData<string> Names => [.. Procedures.All.Select(procedure => procedure.Name)];

    [Repetitions]
    [InlineData("2 nat: replace-server, host1 Restarts.", "a new server takes itself for a host behind NAT")]
    [InlineData("3 nat: host2 Restarts, replace-server.", "a new server lacks the key of an absent site")]
    [InlineData("2 flat: host0 IsCutOff, host0 Restarts, close.", "ingress freezes on a host that is alone")]
    [InlineData("2 flat: host0 IsCutOff, host0 Restarts, open.", "routes freeze on a host that is alone")]
    [InlineData("3 flat: host1 IsCutOff, host1 Restarts, rm-stolen.", "a host that is alone lets a locked-out host in")]
    [InlineData("2 flat: host0 IsCutOff, settings.", "a lone host ignores ingress.enabled or encrypt-all-paths")]
    [InlineData("3 nat: host0 IsCutOff, host0 Restarts, settings.", "a host that is alone ignores nat.relay")]
    [InlineData("4 flat: host2 StopsDaemon, rm-stolen, host1 IsRemoved.", "a lock-out ends with its author")]
    [InlineData("4 flat: host2 StopsDaemon, close, host1 Leaves.", "client rm ends with its author")]
    [InlineData("2 flat: host1 IsCutOff, close.", "an unconfirmed revocation is not reported")]
    [InlineData("3 flat: rm-departed, host1 Restarts.", "a host that has left is not locked out")]
    [InlineData("4 nat: host2 StopsDaemon, rm-dead.", "preshared keys follow the mesh's key")]
    [InlineData("5 nat: host2 IsCutOff, close, host1 Restarts.", "a join with a revoked token is not reported")]
    [InlineData("2 nat: host1 IsCutOff, key-rotate.", "a host behind NAT gives its key to a shut-out host")]
    [InlineData("2 flat: leave, host0 Restarts.", "keys stay in the store's files")]
    [InlineData("5 flat: host1 IsCutOff, key-rotate, host2 IsReplaced.", "a removal undoes an operator's rotation")]
    [InlineData("5 nat: host1 IsCutOff, key-rotate, host2 IsReplaced.", "a key made behind NAT reaches no host")]
    [InlineData("2 nat: replace-server, host1 LosesPower, host1 IsRemoved.", "no remedy works without voters")]
    [InlineData("2 flat: host0 IsCutOff, key-rotate, host1 Leaves.", "the last sound host is told to reset")]
    [InlineData("3 nat: open, host1 Restarts.", "a public host does not learn of a port that it keeps closed")]
    [InlineData("4 nat: host1 Restarts, host2 Leaves, rm-stolen.", "a host whose first digest is lost never syncs")]
    public void A_coincidence_does_not_show_the_fault_that_it_guards_against(string name, string fault)
    {
        string? violation = Enumeration.FindViolation(Coincidence.All.First(one => one.ToString() == name));

        Assert.True(violation is null, $"{violation}; perhaps {fault}");
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void The_invariants_hold_in_a_sample_of_each_procedure(string name)
    {
        StringWriter output = new();
        List<Coincidence> sample = Enumeration.Select([$" {name}"], sample: 3, seed: 1);

        Assert.True(Enumeration.Run(sample, jobs: 1, traces: false, output) == 0, output.ToString());
    }
}
