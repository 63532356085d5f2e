using MeshNet.Contracts;

namespace MeshNet.Node.Tests.Daemon;

/// <summary>Tests of a daemon whose host, disk and mesh are models.</summary>
public abstract class DaemonTest : IDisposable
{
    private protected static readonly JoinCommand Join = new(
        new JoinToken(new ClusterId(7), new ClusterSecret(new byte[ClusterSecret.Length])).Print(), "192.0.2.20");

    private protected readonly DaemonWorld _world = new();

    public void Dispose()
    {
        _world.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static async Task<ControlException> Fails(Task<string> command, string says)
    {
        ControlException failure = await Assert.ThrowsAsync<ControlException>(() => command);
        Assert.Contains(says, failure.Message, StringComparison.Ordinal);
        return failure;
    }
}
