using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>The lab that the tests of one class share. The first test starts it: the runner also makes the fixture of a class whose tests are all skipped.</summary>
public abstract class SharedNatLab(int hosts, params string[] options) : IAsyncLifetime
{
    private Task? _started;

    public NatLab Nat { get; } = new(hosts, options);

    public Task Start() => _started ??= Nat.Start();

    /// <summary>Has the next test make the lab anew.</summary>
    public void Spoil() => _started = null;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await Nat.DisposeAsync();
}

/// <summary>A test on a shared lab with sites, which undoes what it has changed even if it fails.</summary>
[Trait("Category", "Lab")]
public abstract class NatTest(SharedNatLab shared) : IAsyncLifetime
{
    private readonly Stack<Func<Task>> _undo = [];

    protected NatLab Nat => shared.Nat;

    public Task InitializeAsync() => shared.Start();

    public async Task DisposeAsync()
    {
        try
        {
            foreach (Func<Task> undo in _undo)
            {
                await undo();
            }

            await NeighbourOracle.Agrees(Nat.Lab.Hosts);
            await CheckLeftOvers();
        }
        catch
        {
            shared.Spoil();
            throw;
        }
    }

    /// <summary>Runs after the test's changes are undone.</summary>
    protected virtual Task CheckLeftOvers() => Task.CompletedTask;

    protected void Afterwards(Func<Task> undo) => _undo.Push(undo);

    protected async Task Restart(int host, string setting)
    {
        await Nat.Set(host, setting);
        await Nat.Run("stop", host, LabHost.MeshNetDaemon);
        await Nat.Run("start", host, LabHost.MeshNetDaemon);
    }

    protected async Task KillDaemon(int host)
    {
        Afterwards(() => Nat.Run("start", host, LabHost.MeshNetDaemon));
        await Nat.Run("stop", host, LabHost.MeshNetDaemon, "KILL");
    }
}
