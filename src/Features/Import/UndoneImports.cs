using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Health;
using MeshNet.Contracts;
using MeshNet.Docker.Import.Bridges;

namespace MeshNet.Features.Import;

/// <summary>
/// Reports the bridges that the user has restored beside a mesh network that stays, so that their names are no problem.
/// It deletes such a record once the mesh network has gone, or is back on this host.
/// </summary>
internal sealed class UndoneImports(
    ConversionStore store, Func<CancellationToken, Task<MeshView>> readView, ActorSystem system)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly ProblemReporter _notices = new(system);
    private ImmutableArray<ConversionRecord> _records = [];

    /// <summary>Must not run during a conversion, which replaces the record.</summary>
    public async Task ReviewAsync(CancellationToken stop)
    {
        try
        {
            Report([.. store.ReadAll().Where(record => record.IsUndone)]);
            foreach (ConversionRecord record in _records)
            {
                if (await IsOverAsync(record, stop))
                {
                    store.Delete(record.Bridge.Name);
                    Report(_records.Remove(record));
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ControlException)
        {
            // Status reports an unreadable record, and a mesh that does not answer.
            system.Log.Debug("undone imports cannot be reviewed at the moment: {0}", failure.Message);
        }
    }

    /// <summary>Reviews the records for as long as there are some.</summary>
    public async Task FollowAsync(Task until, CancellationToken stop)
    {
        while (!_records.IsEmpty && await Task.WhenAny(until, Task.Delay(s_interval, stop)) != until)
        {
            stop.ThrowIfCancellationRequested();
            await ReviewAsync(stop);
        }
    }

    private void Report(ImmutableArray<ConversionRecord> records)
    {
        _records = records;
        _notices.Report(records.Select(one => ImportProblems.Undone.Raise(one.Bridge.Name, one.Bridge.Name)));
    }

    private async Task<bool> IsOverAsync(ConversionRecord record, CancellationToken stop)
    {
        try
        {
            MeshView view = await readView(stop);
            NetworkView? left = view.Networks.Values.FirstOrDefault(one => $"{one.Id}" == record.LeftNetwork);
            return left is null ? view.IsSynced : left.Closing || view.Bindings.ContainsValue(left.Id);
        }
        catch (ControlException refusal) when (refusal.Code == RefusalCode.NotInMesh)
        {
            return true;
        }
    }
}
