namespace MeshNet.Linux.Interop;

/// <summary>linux/bpf.h.</summary>
internal static class BpfConstants
{
    public const int BPF_MAP_CREATE = 0;
    public const int BPF_MAP_LOOKUP_ELEM = 1;
    public const int BPF_MAP_UPDATE_ELEM = 2;
    public const int BPF_MAP_DELETE_ELEM = 3;
    public const int BPF_MAP_GET_NEXT_KEY = 4;
    public const int BPF_PROG_LOAD = 5;
    public const int BPF_PROG_ATTACH = 8;
    public const int BPF_PROG_DETACH = 9;
    public const int BPF_PROG_GET_FD_BY_ID = 13;
    public const int BPF_MAP_GET_FD_BY_ID = 14;
    public const int BPF_OBJ_GET_INFO_BY_FD = 15;
    public const int BPF_PROG_QUERY = 16;

    public const uint BPF_MAP_TYPE_HASH = 1;
    public const uint BPF_MAP_TYPE_LRU_HASH = 9;
    public const uint BPF_PROG_TYPE_SOCKET_FILTER = 1;
    public const uint BPF_PROG_TYPE_SCHED_CLS = 3;

    /// <summary>The tcx attach types, since Linux 6.6.</summary>
    public const uint BPF_TCX_INGRESS = 46;
    public const uint BPF_TCX_EGRESS = 47;

    /// <summary>Allocate a map's memory as it fills.</summary>
    public const uint BPF_F_NO_PREALLOC = 1;
    public const uint BPF_F_REPLACE = 1 << 2;

    public const int BPF_OBJ_NAME_LEN = 16;

    /// <summary>Flags of eBPF helpers.</summary>
    public const int BPF_NOEXIST = 1;
    public const int BPF_F_INGRESS = 1;
    public const int BPF_CSUM_LEVEL_DEC = 2;
    public const int BPF_ADJ_ROOM_MAC = 1;
    public const int BPF_ADJ_ROOM_ENCAP_L2_SHIFT = 56;
    public const int BPF_F_ADJ_ROOM_FIXED_GSO = 1 << 0;
    public const int BPF_F_ADJ_ROOM_ENCAP_L3_IPV4 = 1 << 1;
    public const int BPF_F_ADJ_ROOM_ENCAP_L4_UDP = 1 << 4;
    public const int BPF_F_ADJ_ROOM_NO_CSUM_RESET = 1 << 5;
    public const int BPF_F_ADJ_ROOM_ENCAP_L2_ETH = 1 << 6;
    public const int BPF_F_ADJ_ROOM_DECAP_L3_IPV6 = 1 << 8;
    public const int BPF_F_ADJ_ROOM_DECAP_L4_UDP = 1 << 10;
}
