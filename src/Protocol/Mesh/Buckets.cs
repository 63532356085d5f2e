namespace MeshNet.Protocol.Mesh;

/// <summary>The store's buckets that the mesh state machine reads and writes.</summary>
public static class Buckets
{
    /// <summary>This node's own log: record key → version, value.</summary>
    public const string Log = "log";

    /// <summary>The others' logs: owner, record key → version, value.</summary>
    public const string Replica = "replica";

    /// <summary>Owner → watermark, for this node's own log too.</summary>
    public const string Watermark = "watermark";

    /// <summary>This engine's network id → the mesh network bound to it.</summary>
    public const string Binding = "binding";

    /// <summary>Pools that Docker has asked for and no network has bound yet (R15).</summary>
    public const string Pool = "pool";

    /// <summary>Mesh networks that this host is creating in its engine (R15).</summary>
    public const string Mirror = "mirror";

    /// <summary>A removed network's name → its automatic subnets.</summary>
    public const string FormerSubnet = "former-subnet";

    /// <summary>A network's name → this host's copies of data on it that have no container.</summary>
    public const string RemovedCopies = "removed-copies";

    /// <summary>Space, unit → its state (R4).</summary>
    public const string Address = "address";

    /// <summary>Endpoints between CreateEndpoint and Join, which are not replicated yet.</summary>
    public const string Endpoint = "endpoint";

    /// <summary>What this node has promised and accepted of the epoch that is being decided (R19).</summary>
    public const string Ballot = "ballot";

    /// <summary>Why this node is in quarantine, across restarts (R9).</summary>
    public const string Quarantine = "quarantine";

    /// <summary>The identity that this host had before its quarantine.</summary>
    public const string FormerSelf = "former-self";

    /// <summary>How far a rejoin has come.</summary>
    public const string Rejoin = "rejoin";

    /// <summary>A former endpoint's id → the settings with which its container is being connected again.</summary>
    public const string Reconnections = "reconnections";

    /// <summary>This node's id → the log versions that its starts have skipped (R9).</summary>
    public const string Skipped = "skipped";

    /// <summary>The mesh's secrets, this host's private key, and the newest wrapped keys.</summary>
    public const string Keyring = "keyring";

    /// <summary>Node → its pinned public key.</summary>
    public const string PublicKey = "public-key";

    /// <summary>The invitations that this host has issued.</summary>
    public const string Invitation = "invitation";

    /// <summary>The private key of the device that WireGuard clients connect to.</summary>
    public const string Clients = "clients";

    /// <summary>This node's id → the private key of its tunnels to edges.</summary>
    public const string Edges = "edges";

    /// <summary>A container's id → the labels that must apply before Docker answers after a boot.</summary>
    public const string BootLabels = "boot-labels";

    /// <summary>One row: where Docker kept its files when it last answered.</summary>
    public const string EngineDirectories = "engine-directories";

    /// <summary>An image's id, or a variant's digest → its labels, while a container uses it.</summary>
    public const string ImageLabels = "image-labels";

    /// <summary>A container's id → its networks with their settings, which Docker 29 can lose.</summary>
    public const string ContainerNetworks = "container-networks";

    /// <summary>The time of dockerd's start → the containers that it has failed to start since.</summary>
    public const string FailedStarts = "failed-starts";

    /// <summary>The refused and the watched connections of this host's containers.</summary>
    public const string Connections = "connections";
}

/// <summary>Reads the rows of one of the store's buckets, in the order of their keys.</summary>
public delegate IEnumerable<KeyValuePair<byte[], byte[]>> ReadBucket(string bucket);
