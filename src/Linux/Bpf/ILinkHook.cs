namespace MeshNet.Linux.Bpf;

/// <summary>
/// Where a link's programs see its packets. The link keeps them: they need no file, outlive whoever attached them, and end with the link. One
/// replaces another in one step, so that no packet passes in between.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal interface ILinkHook
{
    /// <summary>What this kernel has for what arrives at the links of the calling thread's network namespace.</summary>
    /// <param name="netlink">Of that namespace.</param>
    /// <param name="linkIndex">Any link there.</param>
    static ILinkHook Of(RoutingNetlink netlink, int linkIndex) => TcxHook.IsUsable(linkIndex) ? TcxHook.Ingress : netlink.Clsact;

    /// <summary>Those that are attached to a link, whoever did it, in the order in which they run.</summary>
    ImmutableArray<BpfProgram> List(int linkIndex);

    /// <summary>Behind the programs that are there, or in the place of one of them.</summary>
    void Attach(int linkIndex, BpfProgram program, BpfProgram? replaced = null);

    void Detach(int linkIndex, BpfProgram program);

    /// <summary>Has a link run a program in the place of the one of ours that it has, or else behind those of others.</summary>
    /// <returns>False when it did already.</returns>
    bool Put(int linkIndex, BpfProgram program, Func<BpfProgram, bool> isOurs)
    {
        using BpfProgram? former = Find(linkIndex, isOurs);
        if (former?.Id == program.Id)
        {
            return false;
        }

        Attach(linkIndex, program, former);
        return true;
    }

    /// <summary>The first of a link's programs that is wanted; null for none.</summary>
    BpfProgram? Find(int linkIndex, Func<BpfProgram, bool> isWanted)
    {
        ImmutableArray<BpfProgram> present = List(linkIndex);
        BpfProgram? found = present.FirstOrDefault(isWanted);
        foreach (BpfProgram other in present.Where(program => program != found))
        {
            other.Dispose();
        }

        return found;
    }

    /// <summary>Takes those of ours off a link.</summary>
    /// <returns>False when there were none.</returns>
    bool Clear(int linkIndex, Func<BpfProgram, bool> isOurs)
    {
        bool wasThere = false;
        foreach (BpfProgram program in List(linkIndex))
        {
            using (program)
            {
                if (isOurs(program))
                {
                    Detach(linkIndex, program);
                    wasThere = true;
                }
            }
        }

        return wasThere;
    }
}
