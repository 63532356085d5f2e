using MeshNet.Actors.Import;
using MeshNet.Docker.Import.Bridges;

namespace MeshNet.Features.Import;

/// <summary>Finds the conversions that are unfinished and that no command is working on.</summary>
internal sealed class ImportRecords(ConversionStore store) : IImportRecords
{
    public Problem[] FindProblems()
    {
        try
        {
            if (!store.ReadAll().Any(record => record.IsUnfinished))
            {
                return [];
            }

            using IDisposable? idle = store.TryLock();
            return idle is null ? [] : [.. store.ReadAll().Where(record => record.IsUnfinished).Select(ToProblem)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [ImportProblems.Unreadable.Raise("", failure.Message)];
        }
    }

    private static Problem ToProblem(ConversionRecord record)
    {
        string goal = record.IsUndo ? "a bridge" : "a mesh network";
        string network = record.Bridge.Name;
        return ImportProblems.Unfinished.Raise(network, (network, goal, step: record.Step, command: record.Command));
    }
}
