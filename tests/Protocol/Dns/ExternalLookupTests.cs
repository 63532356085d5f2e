using MeshNet.Protocol.Dns;
using static MeshNet.Protocol.Dns.SandboxReach;

namespace MeshNet.Protocol.Tests.Dns;

public sealed class ExternalLookupTests
{
    [Theory]
    [InlineData(null, "", "a.example", LookupPath.Usual)]
    [InlineData("internet", "", "a.example", LookupPath.Usual)]
    [InlineData("none", "", "a.example", LookupPath.Refused)]
    [InlineData("none", "dry-run", "a.example", LookupPath.Usual)]
    [InlineData("a.example", "", "a.example", LookupPath.Listed)]
    [InlineData("a.example, internet", "", "a.example", LookupPath.Listed)]
    [InlineData("a.example", "no-egress", "a.example", LookupPath.Usual)]
    [InlineData("a.example", "", "cdn.example", LookupPath.Refused)]
    [InlineData("a.example", "alias", "cdn.example", LookupPath.Listed)]
    [InlineData("a.example", "alias", "cdn", LookupPath.Refused)]
    [InlineData("none", "neighbour", "db", LookupPath.Engine)]
    [InlineData("internet", "neighbour", "db", LookupPath.Usual)]
    [InlineData("none", "unreported", "db", LookupPath.Undecided)]
    [InlineData("none", "unreported", "a.example", LookupPath.Refused)]
    [InlineData("none", "pending", "a.example", LookupPath.Undecided)]
    [InlineData("none", "pending neighbour", "db", LookupPath.Engine)]
    [InlineData("internet@rented", "exit", "a.example", LookupPath.Exit)]
    [InlineData("internet@rented", "exit no-egress", "a.example", LookupPath.Usual)]
    [InlineData("internet@rented", "exit neighbour", "db", LookupPath.Engine)]
    public void The_egress_list_chooses_the_path(string? list, string facts, string name, LookupPath path)
    {
        LookupRules? rules = list is null ? null : new(EgressList.Parse(list))
        {
            IsPending = Has("pending"),
            IsDryRun = Has("dry-run"),
        };
        ExternalLookup lookup = new(name, Has("no-egress") ? Others : Outside)
        {
            Rules = Has("exit") ? rules! with { ExitServers = [IPAddress.Loopback] } : rules,
            IsNeighbour = Has("neighbour"),
            AreNeighboursPending = Has("unreported"),
            IsAlias = Has("alias"),
        };

        Assert.Equal(path, lookup.Path);

        bool Has(string fact) => facts.Split(' ').Contains(fact);
    }

    /// <summary>Without egress, the host's servers are never asked: that would leak the query.</summary>
    [Theory]
    [InlineData(Outside, "", Resolver.Engine, Resolver.Host)]
    [InlineData(Outside, "chosen", Resolver.Engine, Resolver.Chosen)]
    [InlineData(Outside, "outdated", Resolver.None, Resolver.Host)]
    [InlineData(Outside, "outdated local", Resolver.EngineBriefly, Resolver.Host)]
    [InlineData(Others, "", Resolver.EngineBriefly, Resolver.None)]
    [InlineData(Others, "chosen", Resolver.EngineBriefly, Resolver.Chosen)]
    [InlineData(Nothing, "", Resolver.None, Resolver.None)]
    [InlineData(Nothing, "chosen", Resolver.None, Resolver.Chosen)]
    public void The_usual_path_has_two_resolvers(SandboxReach reach, string facts, Resolver first, Resolver second)
    {
        ExternalLookup lookup = new("a.example", reach);

        Assert.Equal(first, lookup.First(isOutdated: Has("outdated"), mayBeLocal: Has("local")));
        Assert.Equal(second, lookup.Second(hasChosen: Has("chosen")));

        bool Has(string fact) => facts.Split(' ').Contains(fact);
    }
}
