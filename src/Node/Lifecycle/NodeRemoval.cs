using MeshNet.Node.Api;
using MeshNet.Node.Underlay;

namespace MeshNet.Node.Lifecycle;

/// <summary>Removing hosts that are gone for good. One that answers is removed by force only, and never asserted off, whoever says so.</summary>
internal sealed class NodeRemoval(IMeshAdapters adapters, MeshPresence place)
{
    public async Task<string> RemoveAsync(RemoveNodes command, CancellationToken cancellation)
    {
        if (command.Nodes.IsDefaultOrEmpty || command.Nodes.Any(string.IsNullOrWhiteSpace))
        {
            throw ControlException.BadRequest("no host is named: choose one from 'meshnet node ls'");
        }

        if (command.AssertOff)
        {
            await RefuseAliveAsync(
                command.Nodes,
                alive => $"{alive} answers, so it is not off: leave out --assert-off, and it will withdraw when it hears of its removal",
                cancellation).ConfigureAwait(false);
        }
        else if (!command.Force)
        {
            await RefuseAliveAsync(
                command.Nodes,
                alive => $"{alive} answers, and removing it would cut its containers off: to take it out, run 'meshnet leave' there; to remove it "
                    + "all the same, add --force",
                cancellation).ConfigureAwait(false);
        }

        NodesRemoved removed = await place.AskAsync<NodesRemoved>(command, cancellation).ConfigureAwait(false);
        return removed.Text;
    }

    /// <summary>Asserts this machine's former self off. That this host has joined stays true if it fails.</summary>
    public async Task<string> ReplaceAsync(ImmutableArray<string> former, CancellationToken cancellation)
    {
        try
        {
            await RefuseAliveAsync(
                former, alive => $"{alive} answers, so it is not off: take it out with 'meshnet leave' there", cancellation).ConfigureAwait(false);
            return (await place.AskAsync<NodesRemoved>(new RemoveNodes(former, AssertOff: true), cancellation).ConfigureAwait(false)).Text;
        }
        catch (ControlException error)
        {
            return $"but what it was before could not be removed: {error.Message}";
        }
        catch (OperationCanceledException)
        {
            return "but the command was interrupted before what this host was has been removed: run "
                + ShellCommand.Of($"'meshnet node rm {former} --assert-off'");
        }
    }

    /// <summary>
    /// Membership takes seconds to notice that a host has gone, so each that it thinks alive is tried. One at this host's own address is this
    /// machine's former self: it cannot answer. This host itself is not asked: its former self may have had its name, and whoever means it is told
    /// by those who look the names up.
    /// </summary>
    /// <param name="nodes">Names or ids of those to be removed.</param>
    /// <param name="refusal">The sentence about one that answers, which is given by name and address.</param>
    /// <param name="cancellation">Of whoever asked.</param>
    private async Task RefuseAliveAsync(ImmutableArray<string> nodes, Func<string, string> refusal, CancellationToken cancellation)
    {
        MembershipView members = await place.MembersAsync(cancellation).ConfigureAwait(false);
        IPEndPoint own = place.Mesh().Underlay.Address;
        foreach (Member member in members.Members.Values.Where(member => member.Id != members.Self && nodes.Any(node => IsMeant(member, node))))
        {
            bool isLively = member.Status is MemberStatus.Alive or MemberStatus.Suspect && !member.Address.Equals(own);
            if (isLively && await adapters.AnswersAsync(member.Address, cancellation).ConfigureAwait(false))
            {
                throw ControlException.Conflict(Ambiguity(members, member, nodes) ?? refusal($"{member.Name} ({member.Address})"));
            }
        }
    }

    /// <summary>A host that joined anew shares its name with its dead former self, and advice about the live one would hit the wrong host.</summary>
    /// <returns>Null unless <paramref name="live"/> was named by a word that fits another member too.</returns>
    private static string? Ambiguity(MembershipView members, Member live, ImmutableArray<string> nodes)
    {
        string node = nodes.First(named => IsMeant(live, named));
        string[] matches =
        [
            .. members.Members.Values
                .Where(member => member.Id != members.Self && member.Status != MemberStatus.Left && IsMeant(member, node))
                .Select(member => $"{member.Id.ToShortString()} ({member.Status.ToString().ToLowerInvariant()}, {member.Address})"),
        ];
        return matches.Length > 1 ? $"{node} matches {string.Join(", ", matches)}: give 'meshnet node rm' the id of the one that you mean" : null;
    }

    private static bool IsMeant(Member member, string node) =>
        member.Name == node || (node.Length >= 4 && member.Id.ToString().StartsWith(node, StringComparison.OrdinalIgnoreCase));
}
