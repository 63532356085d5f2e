using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// A call to an engine that the daemon is not connected to. A dockerd that calls the plugin but leaves this unanswered
/// is still starting. Requests share one probe, so that dockerd waits for its timeout only once.
/// </summary>
/// <param name="Answered">False if the call timed out.</param>
/// <param name="Deadline">From then on, the engine counts as starting.</param>
internal sealed record EngineProbe(Task<bool> Answered, TimeSpan Deadline)
{
    public static EngineProbe Start(IEngine engine, TimeSpan deadline) => new(AskAsync(engine), deadline);

    private static async Task<bool> AskAsync(IEngine engine)
    {
        try
        {
            await engine.ListNewContainersAsync(CancellationToken.None);
            return true;
        }
        catch (EngineException failure)
        {
            return failure.Fault != EngineFault.TimedOut;
        }
    }
}
