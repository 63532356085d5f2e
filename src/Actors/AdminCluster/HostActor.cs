namespace MeshNet.Actors.AdminCluster;

/// <summary><c>/user/host</c> of each admin system: answers other hosts' questions about this one.</summary>
public sealed class HostActor : ReceiveActor
{
    public const string Name = "host";

    private readonly CancellationTokenSource _ending = new();

    public HostActor(IHostApi api) =>
        Receive<HostQuestion>(question => api.AskAsync(question, _ending.Token).PipeTo(Sender));

    protected override void PostStop() => _ending.Cancel();
}

/// <summary>This host's management API, as other hosts may use it.</summary>
public interface IHostApi
{
    /// <summary>Never fails but by cancellation: what goes wrong is an answer with a status of 400 or above.</summary>
    Task<HostAnswer> AskAsync(HostQuestion question, CancellationToken cancellation);
}
