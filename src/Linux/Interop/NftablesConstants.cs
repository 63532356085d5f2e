namespace MeshNet.Linux.Interop;

/// <summary>linux/netfilter/nfnetlink.h and nf_tables.h: message types with their subsystem in the upper byte.</summary>
internal static class NftablesConstants
{
    public const int NFNLGRP_NFTABLES = 7;
    public const ushort NFNL_SUBSYS_NFTABLES = 10;
    public const ushort NFNL_MSG_BATCH_BEGIN = 16;
    public const ushort NFNL_MSG_BATCH_END = 17;

    public const ushort NFT_NEWTABLE = Subsystem | 0;
    public const ushort NFT_GETTABLE = Subsystem | 1;
    public const ushort NFT_DELTABLE = Subsystem | 2;
    public const ushort NFT_GETCHAIN = Subsystem | 4;
    public const ushort NFT_DELCHAIN = Subsystem | 5;
    public const ushort NFT_GETRULE = Subsystem | 7;
    public const ushort NFT_DELRULE = Subsystem | 8;
    public const ushort NFT_NEWSET = Subsystem | 9;
    public const ushort NFT_GETSET = Subsystem | 10;
    public const ushort NFT_DELSET = Subsystem | 11;
    public const ushort NFT_NEWSETELEM = Subsystem | 12;
    public const ushort NFT_GETSETELEM = Subsystem | 13;
    public const ushort NFT_DELSETELEM = Subsystem | 14;
    public const ushort NFT_NEWGEN = Subsystem | 15;
    public const ushort NFT_GETGEN = Subsystem | 16;
    public const ushort NFT_GETOBJ = Subsystem | 19;

    /// <summary>The table's name, which has this number in all messages about a table or its contents.</summary>
    public const ushort NFTA_TABLE = 1;

    public const ushort NFTA_GEN_ID = 1;
    public const ushort NFTA_TABLE_FLAGS = 2;
    public const ushort NFTA_TABLE_USE = 3;
    public const ushort NFTA_CHAIN_NAME = 3;
    public const ushort NFTA_CHAIN_HOOK = 4;
    public const ushort NFTA_CHAIN_POLICY = 5;
    public const ushort NFTA_CHAIN_TYPE = 7;
    public const ushort NFTA_HOOK_HOOKNUM = 1;
    public const ushort NFTA_HOOK_PRIORITY = 2;
    public const ushort NFTA_OBJ_NAME = 2;
    public const ushort NFTA_OBJ_TYPE = 3;
    public const ushort NFTA_OBJ_DATA = 4;
    public const ushort NFTA_COUNTER_BYTES = 1;
    public const ushort NFTA_COUNTER_PACKETS = 2;

    public const ushort NFTA_SET_NAME = 2;
    public const ushort NFTA_SET_FLAGS = 3;
    public const ushort NFTA_SET_KEY_TYPE = 4;
    public const ushort NFTA_SET_KEY_LEN = 5;
    public const ushort NFTA_SET_DATA_TYPE = 6;
    public const ushort NFTA_SET_DATA_LEN = 7;
    public const ushort NFTA_SET_DESC = 9;
    public const ushort NFTA_SET_TIMEOUT = 11;
    public const ushort NFTA_SET_USERDATA = 13;
    public const ushort NFTA_SET_EXPR = 17;
    public const ushort NFTA_SET_ELEM_LIST_SET = 2;
    public const ushort NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    public const ushort NFTA_LIST_ELEM = 1;
    public const ushort NFTA_SET_ELEM_KEY = 1;
    public const ushort NFTA_SET_ELEM_DATA = 2;
    public const ushort NFTA_SET_ELEM_FLAGS = 3;
    public const ushort NFTA_SET_ELEM_EXPIRATION = 5;
    public const ushort NFTA_SET_ELEM_EXPR = 7;
    public const ushort NFTA_SET_ELEM_KEY_END = 10;
    public const ushort NFTA_DATA_VALUE = 1;
    public const ushort NFTA_DATA_VERDICT = 2;
    public const ushort NFTA_VERDICT_CODE = 1;

    public const ushort NFTA_RULE_CHAIN = 2;
    public const ushort NFTA_RULE_EXPRESSIONS = 4;
    public const ushort NFTA_EXPR_NAME = 1;
    public const ushort NFTA_EXPR_DATA = 2;
    public const ushort NFTA_META_KEY = 2;
    public const ushort NFTA_BITWISE_MASK = 4;
    public const ushort NFTA_CMP_OP = 2;
    public const ushort NFTA_CMP_DATA = 3;
    public const ushort NFTA_LOOKUP_SET = 1;
    public const ushort NFTA_LOOKUP_DREG = 3;
    public const ushort NFTA_LOOKUP_FLAGS = 5;
    public const ushort NFTA_IMMEDIATE_DATA = 2;

    public const uint NFT_OBJECT_COUNTER = 1;
    public const uint NFT_SET_ANONYMOUS = 1;
    public const uint NFT_SET_INTERVAL = 4;
    public const uint NFT_SET_TIMEOUT = 16;
    public const uint NFT_SET_EVAL = 32;
    public const uint NFT_SET_ELEM_INTERVAL_END = 1;
    public const uint NFT_META_MARK = 3;
    public const uint NFT_META_IIFNAME = 6;
    public const uint NFT_CMP_EQ = 0;
    public const uint NFT_CMP_NEQ = 1;
    public const uint NFT_LOOKUP_F_INV = 1;
    public const uint NF_DROP = 0;
    public const uint NF_ACCEPT = 1;

    public const byte NFPROTO_UNSPEC = 0;
    public const byte NFPROTO_INET = 1;
    public const byte NFPROTO_IPV4 = 2;
    public const byte NFPROTO_ARP = 3;
    public const byte NFPROTO_NETDEV = 5;
    public const byte NFPROTO_BRIDGE = 7;
    public const byte NFPROTO_IPV6 = 10;

    private const ushort Subsystem = NFNL_SUBSYS_NFTABLES << 8;
}
