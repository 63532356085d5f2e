using MeshNet.Actors.Dns;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Tests.Dns;

/// <summary>A server that keeps its latest table; stopping it completes when the test says so.</summary>
internal sealed class FakeNameServer : INameServer
{
    private readonly TaskCompletionSource _ended = new();
    private readonly TaskCompletionSource _disposed = new();

    public required NameTable Table { get; set; }

    public TaskCompletionSource Stopping { get; } = new();

    public bool IsStopped => _disposed.Task.IsCompleted;

    /// <summary>It was stopped for a successor.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>Completes when somebody stops the server.</summary>
    public Task Disposed => _disposed.Task;

    public string? Error { get; set; }

    public string? VirtualIpError { get; set; }

    public IPAddress? Bypass { get; set; }

    /// <summary>What the next <see cref="ApplyAsync"/> restores.</summary>
    public SandboxRepairs Missing { get; set; } = new(new(), new());

    /// <summary>The virtual IPs of each <see cref="ApplyAsync"/>.</summary>
    public List<ImmutableArray<VirtualIp>> Applied { get; } = [];

    public Task Ended => _ended.Task;

    public void Publish(NameTable table) => Table = table;

    public Task<SandboxRepairs> ApplyAsync(ImmutableArray<VirtualIp> virtualIps)
    {
        Applied.Add(virtualIps);
        (SandboxRepairs repairs, Missing) = (Missing, new(new(), new()));
        if (VirtualIpError is not null)
        {
            repairs.VirtualIps.Failed(KernelObject.Rules, "", VirtualIpError);
        }

        return Task.FromResult(repairs);
    }

    /// <summary>The sandbox has gone, or the server has failed.</summary>
    public void End(Exception? failure = null)
    {
        if (failure is null)
        {
            _ended.SetResult();
        }
        else
        {
            _ended.SetException(failure);
        }
    }

    public Task SuspendAsync()
    {
        IsSuspended = true;
        return DisposeAsync().AsTask();
    }

    public ValueTask DisposeAsync()
    {
        _disposed.TrySetResult();
        return new ValueTask(Stopping.Task);
    }

    /// <summary>The first address of the name, 0 where the table does not know it.</summary>
    public uint Find(string name) =>
        Table.Find(new DnsQuestion(name, DnsType.A, DnsClass.Internet)).Addresses is [uint first, ..] ? first : 0;
}
