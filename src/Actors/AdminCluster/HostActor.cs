namespace MeshNet.Actors.AdminCluster;

/// <summary><c>/user/host</c> of each admin system: serves other hosts' requests to this one.</summary>
public sealed class HostActor : MatchingActor
{
    public const string Name = "host";

    private readonly CancellationTokenSource _ending = new();

    public HostActor(IHostApi api) =>
        Receive<HostQuestion>(question => api.AskAsync(question, _ending.Token).PipeTo(Sender));

    protected override void PostStop() => _ending.Cancel();
}

/// <summary>This host's management API, as exposed to other hosts.</summary>
public interface IHostApi
{
    /// <summary>Throws only on cancellation: errors are responses with a status of 400 or above.</summary>
    Task<HostAnswer> AskAsync(HostQuestion question, CancellationToken cancellation);
}
