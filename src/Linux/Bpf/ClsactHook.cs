using System.Diagnostics.CodeAnalysis;
using Tmds.Linux;
using static MeshNet.Linux.Interop.FilterConstants;
using static MeshNet.Linux.Interop.NetlinkConstants;

namespace MeshNet.Linux.Bpf;

/// <summary>
/// The hook that every kernel has: a tc filter on a clsact qdisc. Adding the qdisc stalls a link for about a millisecond and loses packets, so attach the
/// program before the link is in use.
/// </summary>
internal sealed class ClsactHook(NetlinkSocket socket, uint direction = TC_H_CLSACT_INGRESS) : ILinkHook
{
    /// <summary>Filters run in priority order. Ours has its own priority, by which it is replaced.</summary>
    private const uint Priority = LinkMark.FilterPriority;

    private const uint Handle = 1;

    public ClsactHook Egress => new(socket, TC_H_CLSACT_EGRESS);

    public ImmutableArray<BpfProgram> List(int linkIndex)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETTFILTER, 0))
        {
            request.Structure(new TrafficHeader { LinkIndex = linkIndex, Parent = direction });
        }

        return [.. socket.Dump<AttachedProgram>(request, $"list filters of link {linkIndex}", TryRead).Select(found => BpfProgram.Open(found.Id))];
    }

    public void Attach(int linkIndex, BpfProgram program, BpfProgram? replaced = null)
    {
        EnsureDiscipline(linkIndex);
        NetlinkWriter request = new();
        using (request.Message(RTM_NEWTFILTER, NLM_F_CREATE))
        {
            request.Structure(Filter(linkIndex));
            request.Attribute(TCA_KIND, "bpf");
            using (request.Nested(TCA_OPTIONS))
            {
                request.Attribute(TCA_BPF_FD, program.DescriptorNumber);
                request.Attribute(TCA_BPF_NAME, program.Name);
                request.Attribute(TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT);
            }
        }

        socket.Execute(request, $"attach a BPF program to link {linkIndex}");
    }

    public void Detach(int linkIndex, BpfProgram program)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_DELTFILTER, 0))
        {
            request.Structure(Filter(linkIndex));
            request.Attribute(TCA_KIND, "bpf");
        }

        socket.Execute(request, $"detach a BPF program from link {linkIndex}");
    }

    /// <summary>Whether a link has any tc ingress filter, eBPF or other.</summary>
    public bool HasFilters(int linkIndex)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETTFILTER, 0))
        {
            request.Structure(new TrafficHeader { LinkIndex = linkIndex, Parent = direction });
        }

        return socket.Dump(request, $"list filters of link {linkIndex}", (in NetlinkMessage message, out ushort type) => (type = message.Type) == RTM_NEWTFILTER).Count > 0;
    }

    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out AttachedProgram found)
    {
        found = null;
        if (message.Type != RTM_NEWTFILTER)
        {
            return false;
        }

        foreach (NetlinkAttribute attribute in message.AttributesAfter<TrafficHeader>())
        {
            if (attribute.Type != TCA_OPTIONS)
            {
                continue;
            }

            foreach (NetlinkAttribute option in attribute.Nested)
            {
                found = option.Type == TCA_BPF_ID ? new(option.AsUInt32()) : found;
            }
        }

        return found is not null;
    }

    private TrafficHeader Filter(int linkIndex) =>
        new() { LinkIndex = linkIndex, Handle = Handle, Parent = direction, Information = (Priority << 16) | EveryProtocol };

    private void EnsureDiscipline(int linkIndex)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL))
        {
            request.Structure(new TrafficHeader { LinkIndex = linkIndex, Handle = TC_H_CLSACT & 0xffff_0000, Parent = TC_H_CLSACT });
            request.Attribute(TCA_KIND, "clsact");
        }

        try
        {
            socket.Execute(request, $"add a clsact qdisc to link {linkIndex}");
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.EEXIST)
        {
            // The qdisc exists, perhaps with other software's filters.
        }
    }
}

/// <summary>A program's id in a dump of filters.</summary>
internal sealed record AttachedProgram(uint Id);

/// <summary>struct tcmsg.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct TrafficHeader
{
    public byte Family;
    public int LinkIndex;
    public uint Handle;
    public uint Parent;
    public uint Information;
}
