using MeshNet.Linux.Bpf;

namespace MeshNet.Linux.FastPath;

/// <summary>A loaded <see cref="DirectProgram"/> and its maps. The program is named after its network, so that each overlay finds its own.</summary>
internal sealed class DirectTables : IDisposable
{
    private const int CapacityMin = 256;

    private DirectTables(BpfProgram program, BpfMap<MappedAddress, FrameMac> own, BpfMap<MappedAddress, DirectMacs> peers) =>
        (Program, Own, Peers) = (program, own, peers);

    public BpfProgram Program { get; }

    /// <summary>The MACs of this host's containers, by their addresses.</summary>
    public BpfMap<MappedAddress, FrameMac> Own { get; }

    /// <summary>The other hosts' containers.</summary>
    public BpfMap<MappedAddress, DirectMacs> Peers { get; }

    /// <summary>Adopts the program of this name on a link; null if there is none, or it differs from what we would attach.</summary>
    public static DirectTables? Adopt(ILinkHook hook, string name, int overlayIndex, int segmentIndex)
    {
        DirectTables? found = null;
        foreach (BpfProgram program in hook.List(overlayIndex))
        {
            if (program.Name == name && program.MapIds is [var peers, var own])
            {
                BpfMap<MappedAddress, DirectMacs> first = BpfMap<MappedAddress, DirectMacs>.Open(peers);
                if (first.Name == DirectProgram.NameOf(overlayIndex, segmentIndex))
                {
                    found = new(program, BpfMap<MappedAddress, FrameMac>.Open(own), first);
                    continue;
                }

                first.Dispose();
            }

            program.Dispose();
        }

        return found;
    }

    public static DirectTables Make(string name, int overlayIndex, int segmentIndex, int entries)
    {
        int capacity = Math.Max(CapacityMin, entries * 2);
        BpfMap<MappedAddress, DirectMacs> peers = BpfMap<MappedAddress, DirectMacs>.Create(DirectProgram.NameOf(overlayIndex, segmentIndex), capacity);
        BpfMap<MappedAddress, FrameMac> own = BpfMap<MappedAddress, FrameMac>.Create("mn_own", capacity);
        ulong[] code = DirectProgram.Write(overlayIndex, segmentIndex, own.DescriptorNumber, peers.DescriptorNumber);
        return new(BpfProgram.Load(name, code), own, peers);
    }

    public void Dispose()
    {
        Program.Dispose();
        Own.Dispose();
        Peers.Dispose();
    }
}
