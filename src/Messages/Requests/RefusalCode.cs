namespace MeshNet.Messages;

/// <summary>Why a request was refused, for programs. The HTTP API sends it in kebab-case, so the names are stable.</summary>
public enum RefusalCode
{
    /// <summary>The current state does not allow it. This version always gives a more precise reason.</summary>
    Conflict,

    /// <summary>The request is wrong in itself.</summary>
    Invalid,

    /// <summary>The route, or something that the request names, does not exist.</summary>
    NotFound,

    /// <summary>The client may not do this.</summary>
    Forbidden,

    /// <summary>This host has not joined a mesh, or is leaving it.</summary>
    NotInMesh,

    /// <summary>This host is in quarantine or was removed, and must rejoin.</summary>
    Quarantined,

    /// <summary>Something that it needs is down, busy or not ready. A retry may succeed.</summary>
    Unavailable,

    /// <summary>No answer came in time. The request may have taken effect.</summary>
    Timeout,

    /// <summary>A bug.</summary>
    Internal,

    /// <summary>This host is still joining the mesh. A retry may succeed.</summary>
    StillJoining,

    /// <summary>This host's disk is full, or its state database cannot be written.</summary>
    StoreUnwritable,

    /// <summary>A network or container has the name, or a container has the MAC.</summary>
    NameTaken,

    /// <summary>Something still uses the network, the address or the port.</summary>
    InUse,

    /// <summary>The address is taken or reserved, or none is free.</summary>
    AddressUnavailable,

    /// <summary>The subnet overlaps another or cannot be used, or none is free.</summary>
    SubnetUnavailable,

    /// <summary>The mesh has another definition of the network.</summary>
    DefinitionDiffers,

    /// <summary>An argument is wrong, or does not fit the others.</summary>
    BadArgument,

    /// <summary>An argument matches several hosts or containers.</summary>
    Ambiguous,

    /// <summary>What the request needs is not there, not running, or was just removed.</summary>
    Missing,

    /// <summary>A reservation that an earlier request made is gone. Begin again.</summary>
    Expired,

    /// <summary>MeshNet, Docker or the settings do not support it.</summary>
    Unsupported,

    /// <summary>It would exceed a limit.</summary>
    LimitReached,

    /// <summary>Something else must finish first. A retry may succeed.</summary>
    NotReady,

    /// <summary>Too many requests are running. A retry may succeed.</summary>
    Busy,

    /// <summary>A host that it needs does not answer.</summary>
    HostUnreachable,

    /// <summary>The host that is to be removed still answers.</summary>
    HostReachable,

    /// <summary>Only another host can do this.</summary>
    WrongHost,

    /// <summary>This host is in a mesh already.</summary>
    AlreadyInMesh,

    /// <summary>The mesh did not admit this host.</summary>
    JoinFailed,

    /// <summary>A step in the kernel, in Docker or in the daemon failed. The message names it.</summary>
    StepFailed,
}

public static class RefusalCodes
{
    /// <summary>The nine values up to <see cref="RefusalCode.Internal"/>, which are part of the HTTP API.</summary>
    public static RefusalCode Class(this RefusalCode code) => code switch
    {
        <= RefusalCode.Internal => code,
        RefusalCode.StillJoining or RefusalCode.StoreUnwritable => RefusalCode.Unavailable,
        _ => RefusalCode.Conflict,
    };
}
