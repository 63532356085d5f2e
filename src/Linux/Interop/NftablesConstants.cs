namespace MeshNet.Linux.Interop;

/// <summary>linux/netfilter/nfnetlink.h and nf_tables.h: message types with their subsystem in the upper byte.</summary>
internal static class NftablesConstants
{
    public const int NFNLGRP_NFTABLES = 7;

    public const ushort NFT_DELTABLE = Subsystem | 2;
    public const ushort NFT_DELCHAIN = Subsystem | 5;
    public const ushort NFT_DELRULE = Subsystem | 8;
    public const ushort NFT_DELSET = Subsystem | 11;
    public const ushort NFT_DELSETELEM = Subsystem | 14;
    public const ushort NFT_GETGEN = Subsystem | 16;
    public const ushort NFT_GETOBJ = Subsystem | 19;

    /// <summary>The table's name, which has this number in all messages about a table or its contents.</summary>
    public const ushort NFTA_TABLE = 1;

    public const ushort NFTA_GEN_ID = 1;
    public const ushort NFTA_OBJ_NAME = 2;
    public const ushort NFTA_OBJ_TYPE = 3;
    public const ushort NFTA_OBJ_DATA = 4;
    public const ushort NFTA_COUNTER_PACKETS = 2;
    public const ushort NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    public const ushort NFTA_LIST_ELEM = 1;
    public const ushort NFTA_SET_ELEM_KEY = 1;
    public const ushort NFTA_DATA_VALUE = 1;

    public const uint NFT_OBJECT_COUNTER = 1;
    public const byte NFPROTO_INET = 1;

    private const ushort Subsystem = 10 << 8;
}
