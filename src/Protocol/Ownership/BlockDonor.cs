using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Ownership;

/// <summary>Answers requests from this node's own blocks (R2, R5).</summary>
public sealed class BlockDonor(BlockLedger ledger, Journal journal, Outbox outbox)
{
    /// <summary>How many nodes share the spaces: one grant is at most half of an even share.</summary>
    public int Nodes { get; set; } = 1;

    /// <param name="rootSize">The size of the whole space.</param>
    /// <param name="describeUse">Says, as a sentence, why a block of ours is not free.</param>
    /// <param name="allocator">This host's allocator, if the space is a network's.</param>
    public void Receive(NodeId from, BlockAsk ask, ulong rootSize, Func<Block, string> describeUse, AddressAllocator? allocator = null)
    {
        string refusal = "";
        if (!ledger.HasGranted(from, ask.Space, ask.AskId))
        {
            refusal = ask.Wanted is { } wanted
                ? GiveWanted(from, ask, wanted, describeUse, allocator)
                : GiveShare(from, ask, rootSize, allocator);
            allocator?.ForgetForeign();
        }

        LogDelta delta = journal.Log.DeltasAbove(ask.Known, whole: false, int.MaxValue).FirstOrDefault()
            ?? new LogDelta(journal.Log.Owner, ask.Known, ask.Known, Reset: false, []);
        outbox.Send(from, new BlockAnswer(ask.Space, ask.AskId, refusal, delta));
    }

    private string GiveWanted(NodeId from, BlockAsk ask, Block wanted, Func<Block, string> describeUse, AddressAllocator? allocator)
    {
        if (wanted.PrefixLength == 32)
        {
            // An explicit request ends the hold on a recently released address.
            allocator?.Surrender(wanted.Start);
        }

        FreeSpace free = ledger.Space(ask.Space);
        if (free.Covering(wanted) is null || !free.IsUnused(wanted))
        {
            return describeUse(wanted);
        }

        ledger.Grant(ask.Space, wanted, from, ask.AskId);
        return "";
    }

    private string GiveShare(NodeId from, BlockAsk ask, ulong rootSize, AddressAllocator? allocator)
    {
        FreeSpace free = ledger.Space(ask.Space);
        IEnumerable<(Block? Free, ulong Size)> places = ask.Within.IsEmpty
            ? [(free.LargestFree(), rootSize)]
            : ask.Within.Select(within => (free.LargestFree(within), within.Size));
        (Block? found, ulong wholeSize) = places.FirstOrDefault(place => place.Free?.PrefixLength <= ask.PrefixLength);
        if (found is not { } largest)
        {
            if (!ask.RecentlyReleased || allocator?.FindRecentlyReleased(ask.Within) is not { } recentlyReleased)
            {
                return "nothing is free here";
            }

            allocator.Surrender(recentlyReleased);
            largest = Block.Single(recentlyReleased);
        }

        ulong size = Math.Min(largest.Size / 2, wholeSize / (2 * (ulong)Nodes));
        Block share = largest;
        while (share.PrefixLength < ask.PrefixLength && share.Size > size)
        {
            share = share.Upper;
        }

        ledger.Grant(ask.Space, share, from, ask.AskId);
        return "";
    }
}
