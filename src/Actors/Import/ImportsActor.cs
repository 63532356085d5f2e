using MeshNet.Actors.Health;

namespace MeshNet.Actors.Import;

/// <summary>Reads what <c>meshnet import</c> has recorded on this host.</summary>
public interface IImportRecords : IBlockingAdapter
{
    Problem[] FindProblems();
}

/// <summary>Asks for the problems to be brought up to date, and is sent back when they are.</summary>
public sealed record CheckImports;

/// <summary>Reports unfinished imports. It needs no timer, because the daemon reads its own status regularly.</summary>
public sealed class ImportsActor : ReceiveActor, IBlocks
{
    private readonly IImportRecords _records;
    private readonly ProblemReporter _problems = new(Context.System);

    public ImportsActor(IImportRecords records)
    {
        _records = records;
        Receive<CheckImports>(check =>
        {
            _problems.Report(_records.FindProblems());
            Sender.Tell(check);
        });
    }

    protected override void PostStop() => _problems.Clear();
}
