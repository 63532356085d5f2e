using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Host;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Services;

namespace MeshNet.Daemon.Health;

/// <summary>
/// Lists a daemon's problems. Most parts report theirs as they arise; this adds those that are polled, because they follow from the replicated state, which changes far
/// more often than it is looked at, or from a part that cannot speak for itself, such as a stuck actor.
/// </summary>
/// <param name="absence">How long a host has been unreachable.</param>
internal sealed class HealthCheck(DaemonContext context, Func<NodeId, TimeSpan> absence)
{
    private readonly ProblemReporter _polled = new(context.System);

    /// <summary>A cache, since most polls find the same view. A race between threads only repeats the work.</summary>
    private FailingServices? _failing;

    /// <param name="answers">Null while this host is in no mesh.</param>
    /// <param name="isRestarting">It has no answers only because of a rejoin.</param>
    /// <returns>The problems and notices to show.</returns>
    public ImmutableArray<Problem> Run(ActorAnswers? answers, bool isRestarting)
    {
        Problem?[] daemon =
        [
            context.Reload.Problem, context.Reload.Notice, context.Port.Problem, context.DockerApi?.Problem, context.Failures?.Problem,
            DescriptorBudget.Current.Problem(DescriptorLimit.CountOpen()), Platform.Problem,
        ];
        Problem outside = (isRestarting ? MeshProblems.RejoinStarting : MeshProblems.NotInMesh).Raise("");
        _polled.Report(daemon.Concat(answers is null ? [outside] : InMesh(answers)).OfType<Problem>().Distinct());
        ImmutableArray<Problem> shown = ProblemFilter.Shown(ProblemBoard.Of(context.System), context.Causes);
        return answers is { Epoch: { } epoch, Members: { } members }
            ? [.. shown.Select(problem => EpochProblems.MarkFormer(problem, epoch, members))]
            : shown;
    }

    private IEnumerable<Problem?> InMesh(ActorAnswers answers) =>
    [
        answers.Missing.IsEmpty
            ? null
            : DaemonProblems.Stuck.Raise("", (parts: Printable.List(answers.Missing), seconds: context.Times.Status.TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture))),
        .. answers.Gossip is { } gossip ? OfStore(gossip) : [],
        .. answers is { Epoch: { } epoch, Members: { } members } ? OfEpoch(epoch, members) : [],
        .. answers is { View: { } known, Members: { } hosts } ? OfHosts(known, hosts) : [],
        .. answers.View is { } view ? OfView(view) : [],
        .. answers.Key is { } key ? Rows.Key(key).Problems() : [],
        .. answers.Key?.Exposures ?? [],
        .. answers.Key?.Unconfirmed ?? [],
        answers.Key?.Error,
    ];

    private IEnumerable<Problem> OfHosts(MeshView view, MembershipView members) =>
    [
        .. MeshProblems.OfRejoined(view, members),
        .. MemberProblems.OfShutDown(members, view, absence),
        .. OfServices(view, members),
    ];

    private static IEnumerable<Problem?> OfStore(GossipStatus gossip) =>
    [
        gossip.Standing.Problem,
        gossip.StoreError is { } error ? MeshProblems.StoreUnwritable.Raise("", error) : null,
        .. gossip.Unreadable,
    ];

    private static IEnumerable<Problem?> OfEpoch(EpochReport epoch, MembershipView members) =>
    [
        .. Rows.Epoch(epoch).Removals.Where(removal => !removal.Settled).Select(removal => EpochProblems.RemovalPending.Raise(removal.Name, removal.Describe())),
        .. EpochProblems.OfUndecided(epoch, members),
        epoch.Voters.Any(voter => members.Members.GetValueOrDefault(voter) is { Status: not MemberStatus.Left }) ? null : EpochProblems.NoVoters.Raise(""),
    ];

    private IEnumerable<Problem> OfServices(MeshView view, MembershipView members)
    {
        FailingServices? failing = _failing;
        if (failing?.Revision != (view.Self, view.Revision))
        {
            failing = new((view.Self, view.Revision), [.. ServiceHealth.WithFailures(view)]);
            _failing = failing;
        }

        return ServiceProblems.Of(failing!.Services, view, members);
    }

    private IEnumerable<Problem> OfView(MeshView view) =>
    [
        .. view.Conflicts,
        .. PrivacyProblems.Of(view),
        .. StoredOptions.Notices(view.Networks.Values),
        .. from network in view.Networks.Values
           where context.Settings.Mesh.EncryptsAll && !network.IsEncrypted && !network.Closing
           select EncryptionProblems.NetworkUnencrypted.Raise(network.Record.Name, network.Record.Name),
    ];

    private sealed record FailingServices((NodeId, ulong) Revision, ImmutableArray<ServiceHealth> Services);
}
