using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Protocol.Tests.Bootstrap;

public sealed class FormerIdentitiesTests
{
    private static readonly Member[] Members =
    [
        Host(1, "a", 1, MemberStatus.Dead), Host(2, "b", 2, MemberStatus.Dead), Host(3, "c", 3, MemberStatus.Alive), Host(4, "a", 1, MemberStatus.Alive),
        Host(5, "b", 2, MemberStatus.Alive), Host(6, "a", 6, MemberStatus.Dead), Host(7, "other", 2, MemberStatus.Dead),
        Host(8, "a", 1, MemberStatus.Dead) with { Reach = new(Inbound.Translated, []) },
    ];

    [Theory]
    [InlineData(4, 0, "1 2")]
    [InlineData(5, 0, "")]
    [InlineData(3, 0, "")]
    [InlineData(5, 1, "2")]
    public void One_reimaged_host_removes_all_whose_name_and_address_are_both_taken(uint self, uint removed, string expected) => Assert.Equal(
        expected,
        string.Join(' ', FormerIdentities.ToRemove(new(new(self), Members.ToImmutableSortedDictionary(host => host.Id, host => host)), [new(removed)]).Select(id => id.Value)));

    private static Member Host(uint id, string name, byte address, MemberStatus status) =>
        new(new(id), name, new(new IPAddress([192, 0, 2, address]), 7947), new(1, 0), 1, status);
}
