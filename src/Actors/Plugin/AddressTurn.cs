namespace MeshNet.Actors.Plugin;

/// <summary>
/// An address request's place in the order of arrival, so that simultaneous requests are not taken for one container's.
/// </summary>
internal sealed class AddressTurn
{
    private const int RememberedMax = 64;

    private readonly TaskCompletionSource<ServedContainer?> _end = new();

    public AddressTurn(AddressTurn? previous) =>
        Earlier = previous?.ListAsync() ?? Task.FromResult<ServedContainer[]>([]);

    /// <summary>The new containers that earlier requests were taken for, once all of those are decided.</summary>
    public Task<ServedContainer[]> Earlier { get; }

    /// <summary>Only the first call counts.</summary>
    public void End(ServedContainer? served) => _end.TrySetResult(served);

    private async Task<ServedContainer[]> ListAsync()
    {
        ServedContainer[] earlier = await Earlier;
        ServedContainer? own = await _end.Task;
        return own is null ? earlier : [.. earlier.TakeLast(RememberedMax - 1), own];
    }
}

internal sealed record ServedContainer(string PoolId, string ContainerId);
