namespace MeshNet.Actors.Docker;

/// <summary>A failed call to the local engine. The message is written for the operator.</summary>
public sealed class EngineException(EngineFault fault, string message, Exception? cause = null) : Exception(message, cause)
{
    public EngineFault Fault { get; } = fault;
}

/// <summary>How a call to the engine failed, as far as decisions depend on it.</summary>
public enum EngineFault
{
    /// <summary>The engine is unreachable: wait until it is back.</summary>
    Unreachable = 0,

    /// <summary>The engine accepted the call but did not reply in time. It may have taken effect.</summary>
    TimedOut = 1,

    /// <summary>The engine rejected the call: a name is taken, a network is in use, or a plugin refused.</summary>
    Refused = 2,
}
