namespace MeshNet.Actors.Plugin;

/// <summary>
/// An address request's place in the order of arrival, so that simultaneous requests are not taken for one container's.
/// </summary>
internal sealed class AddressTurn
{
    private const int RememberedMax = 64;

    // Each task has one awaiter. A second would resume on the thread pool, outside of the simulator's virtual time.
    private readonly TaskCompletionSource<ServedContainer[]> _earlier = new();
    private readonly TaskCompletionSource<ServedContainer?> _end = new();
    private readonly Task<ServedContainer[]> _served;

    public AddressTurn(AddressTurn? previous) => _served = ListAsync(previous?._served);

    /// <summary>The new containers that earlier requests were taken for, once all of those are decided.</summary>
    public Task<ServedContainer[]> Earlier => _earlier.Task;

    /// <summary>Only the first call counts.</summary>
    public void End(ServedContainer? served) => _end.TrySetResult(served);

    private async Task<ServedContainer[]> ListAsync(Task<ServedContainer[]>? previous)
    {
        ServedContainer[] earlier = previous is null ? [] : await previous;
        _earlier.SetResult(earlier);
        ServedContainer? own = await _end.Task;
        return own is null ? earlier : [.. earlier.TakeLast(RememberedMax - 1), own];
    }
}

internal sealed record ServedContainer(string PoolId, string ContainerId);
