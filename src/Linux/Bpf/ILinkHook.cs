namespace MeshNet.Linux.Bpf;

/// <summary>
/// An eBPF attach point on a link. The link holds its programs: they need no pinning, outlive the daemon and are removed with the link. Replacement is atomic,
/// so no packet is missed.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal interface ILinkHook
{
    /// <summary>The ingress hook that this kernel supports, for links in the calling thread's network namespace.</summary>
    /// <param name="clsact">The older hook of that namespace.</param>
    /// <param name="linkIndex">Any link in that namespace.</param>
    static ILinkHook Of(ClsactHook clsact, int linkIndex) => TcxHook.IsUsable(linkIndex) ? TcxHook.Ingress : clsact;

    /// <summary>All programs attached to a link, ours or not, in execution order.</summary>
    ImmutableArray<BpfProgram> List(int linkIndex);

    /// <summary>Appends a program after the existing ones, or replaces one of them.</summary>
    void Attach(int linkIndex, BpfProgram program, BpfProgram? replaced = null);

    void Detach(int linkIndex, BpfProgram program);

    /// <summary>Replaces our program on a link, or appends it after foreign ones if we have none there.</summary>
    /// <returns>False when it was already attached.</returns>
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

    /// <summary>The first program on a link that matches; null for none.</summary>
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

    /// <summary>Detaches our programs from a link.</summary>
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
