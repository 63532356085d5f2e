namespace MeshNet.Linux.Interop;

/// <summary>linux/rtnetlink.h, linux/pkt_sched.h and linux/pkt_cls.h: tc ingress filters.</summary>
internal static class FilterConstants
{
    public const ushort RTM_NEWQDISC = 36;
    public const ushort RTM_NEWTFILTER = 44;
    public const ushort RTM_DELTFILTER = 45;
    public const ushort RTM_GETTFILTER = 46;

    public const uint TC_H_CLSACT = 0xffff_fff1;
    public const uint TC_H_CLSACT_INGRESS = 0xffff_fff2;
    public const uint TC_H_CLSACT_EGRESS = 0xffff_fff3;

    public const ushort TCA_KIND = 1;
    public const ushort TCA_OPTIONS = 2;

    public const ushort TCA_BPF_FD = 6;
    public const ushort TCA_BPF_NAME = 7;
    public const ushort TCA_BPF_FLAGS = 8;
    public const ushort TCA_BPF_ID = 11;

    /// <summary>Direct action: the program's return value is the verdict.</summary>
    public const uint TCA_BPF_FLAG_ACT_DIRECT = 1;

    /// <summary>ETH_P_ALL, in network byte order.</summary>
    public const uint EveryProtocol = 0x0300;
}
