using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Epochs;

/// <summary>Handles <c>meshnet node rm</c>: reports what the removal still waits for, or which voters are missing.</summary>
public sealed class RemovalService(MeshContext context, EpochCoordinator coordinator, SealedLogs logs, OrphanService orphans)
{
    /// <summary>The hosts that an operator locked out on this host, since every host repeats a lock-out.</summary>
    private const string ForcedAttribute = "forced-removals";

    /// <summary>Keeps the attribute short. The notices of further removals name no host.</summary>
    private const int ForcedMax = 16;

    /// <summary>How long the reply waits for reachable members to acknowledge, so that it lists only what is really missing.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    private readonly RemovalNames _names = new(context, logs);
    private readonly List<PendingRemoval> _undecided = [];
    private readonly List<(PendingRemoval Removal, TimeSpan AnswerBy)> _decided = [];
    private PendingRemoval? _resumed;

    internal void Request(long request, RemoveNodes asked, TokenService tokens)
    {
        string[] named = [.. asked.Nodes.Where(text => !asked.IsReplacement || !_names.NamesNoFormerIdentity(text))];
        if (named.Length == 0)
        {
            context.Outbox.Reply(request, new NodesRemoved("no former identity of this host is known here"));
            return;
        }

        List<RemovalTarget> targets = [];
        foreach (string text in named)
        {
            (RemovalTarget? target, string reason) = _names.Find(text, asked.IsReplacement);
            if (target is null)
            {
                context.Outbox.Refuse(request, reason, RefusalCode.BadArgument);
                return;
            }

            targets.Add(target);
        }

        targets = [.. targets.Distinct()];
        if (LockOutDeparted(targets, tokens) is { } refused)
        {
            context.Outbox.Reply(request, refused);
            return;
        }

        if (asked.IsReplacement && context.Admissions.IsOn)
        {
            AdmissionRecord own = context.Admissions.Own;
            context.Admissions.Put(own with { Replaced = [.. own.Replaced.Union(targets.Select(one => one.Node))] });
        }

        PendingRemoval wanted = new(request, [.. targets.Where(target => !_names.HasLeft(target))], asked.AssertOff, context.Now + context.Settings.RequestTimeout)
        {
            Left = [.. targets.Where(_names.HasLeft)],
            Force = asked.Force,
            IsReplacement = asked.IsReplacement,
        };
        if (IsDecided(wanted))
        {
            Decided(wanted);
        }
        else if (!coordinator.CanDecide(asked.AssertOff ? [.. wanted.Targets.Select(target => target.Node)] : []))
        {
            AnswerWithoutMajority(wanted, "", RefusalCode.Unavailable);
        }
        else
        {
            _undecided.Add(wanted);
            coordinator.Want(wanted);
        }
    }

    /// <summary>Replies to the requests that have completed or timed out.</summary>
    public void Advance()
    {
        ResumeForced();
        foreach (PendingRemoval wanted in _undecided.ToArray())
        {
            if (context.Epochs.IsRemoved(context.Self))
            {
                Drop(wanted);
                context.Outbox.Refuse(wanted.Request, "this host has itself been removed from the mesh: run the command on another host", RefusalCode.Quarantined);
            }
            else if (IsDecided(wanted))
            {
                Drop(wanted);
                Decided(wanted);
            }
            else if (context.Now >= wanted.Deadline)
            {
                Drop(wanted);
                AnswerWithoutMajority(wanted, "no majority of the voters answered in time: ", RefusalCode.Timeout);
            }
        }

        foreach ((PendingRemoval Removal, TimeSpan AnswerBy) answer in _decided.ToArray())
        {
            if (context.Now >= answer.AnswerBy || answer.Removal.Targets.All(target => logs.IsSettled(target.Node)))
            {
                _decided.Remove(answer);
                IEnumerable<string> left = answer.Removal.Left.SelectMany(DescribeDeparted);
                IEnumerable<string> sentences = answer.Removal.Targets
                    .Select(target => Describe(target, answer.Removal.IsReplacement))
                    .Concat(left)
                    .Concat(answer.Removal.Targets.SelectMany(Admitted))
                    .Distinct();
                context.Outbox.Reply(answer.Removal.Request, new NodesRemoved(string.Join("; ", sentences)));
            }
        }
    }

    public EpochReport Report() => new(
        context.Epochs.Number,
        [.. context.Epochs.Current?.Voters ?? []],
        [
            .. context.Epochs.Removals.Values.Select(removal => new RemovalReport(
                removal.Node,
                removal.Name,
                removal.Epoch,
                removal.By,
                context.Table.NameOf(context.Epochs.SuccessorOf(removal)),
                logs.IsSettled(removal.Node),
                logs.IsSettled(removal.Node) ? [] : [.. orphans.WaitsFor(removal)])),
        ]);

    /// <summary>A host that has left has no key record, so no host would rotate the key by itself.</summary>
    private Refused? LockOutDeparted(List<RemovalTarget> targets, TokenService tokens)
    {
        NodeId[] departed =
        [
            .. targets.Select(target => target.Node)
                .Where(host => context.Replicas.HasLeft(host) && !context.Admissions.IsOut(host)),
        ];
        return context.Admissions.IsOn && departed.Length > 0 ? tokens.LockOutDeparted(departed) : null;
    }

    private string TitleOf(RemovalTarget target) =>
        target.Name == context.Table.NameOf(context.Self) ? $"the former {target.Name}" : target.Name;

    private List<string> DescribeDeparted(RemovalTarget target)
    {
        string name = TitleOf(target);
        string left = $"{name} has left the mesh already";
        if (!context.Admissions.IsOn)
        {
            return [$"{left}, and needs no removal", "to lock it out, run 'meshnet key rotate'"];
        }

        List<string> sentences =
            [$"{left}, and is now locked out: the mesh has a new key, and the host's token is revoked"];
        if (context.Admissions.Of(target.Node) is { InFile.Length: > 0 })
        {
            sentences.Add("the secret file that it had admits hosts until you run 'meshnet token replace-secret'");
        }

        return [.. sentences, .. Admitted(target), .. Unaware([target])];
    }

    private IEnumerable<string> Unaware(IEnumerable<RemovalTarget> targets)
    {
        IEnumerable<NodeId> others = context.Table.Nodes.Keys.Except(targets.Select(target => target.Node));
        string[] away = [.. others.Except(context.Requester.Peers.Append(context.Self)).Select(context.Table.NameOf)];
        if (away.Length > 0)
        {
            yield return $"the lock-out is not yet in force on {Printable.List(away)}, which cannot be reached";
        }
    }

    private bool IsDecided(PendingRemoval wanted) => wanted.Targets.All(target => context.Epochs.IsRemoved(target.Node));

    /// <summary>Locking out needs force, because two sides of a partition that lock each other out never meet again.</summary>
    private void AnswerWithoutMajority(PendingRemoval wanted, string prefix, RefusalCode code)
    {
        Admissions admissions = context.Admissions;
        bool canLockOut = admissions.IsOn && context.Epochs.Current is not null && context.Journal.Value(RecordKey.Node) is not null;
        if (!canLockOut || !wanted.Force)
        {
            string advice = canLockOut && !wanted.IsReplacement
                ? ". To lock a host out at once, repeat this command with --force, which cannot be undone"
                : "";
            context.Outbox.Refuse(wanted.Request, prefix + NoMajority(wanted) + advice, code);
            return;
        }

        admissions.Put(admissions.Own with { LockedOut = [.. UndecidedLockouts().Union(wanted.Targets.Select(target => target.Node))] });
        IEnumerable<NodeId> forced = UndecidedLockouts().Where(host => HasForced(context.Self, host))
            .Union(wanted.Targets.Select(target => target.Node));
        context.Describe(ForcedAttribute, string.Join(' ', forced.Take(ForcedMax).Select(id => id.ToShortString())));
        string needed = $"{coordinator.NeededVoters} of the {coordinator.VoterCount}";
        string completion = EpochProblems.Deadlock(context.Epochs.Current!.Voters, [.. UndecidedLockouts()])
            ?? $"the removal is completed when {needed} voters can be reached";
        IEnumerable<string> sentences = wanted.Targets.Select(target => $"{TitleOf(target)} is locked out")
            .Append(completion)
            .Concat(wanted.Targets.SelectMany(Admitted))
            .Concat(Unaware(wanted.Targets));
        context.Outbox.Reply(wanted.Request, new NodesRemoved(string.Join("; ", sentences)));
    }

    private IEnumerable<NodeId> UndecidedLockouts() => context.Admissions.Of(context.Self)?.LockedOut.Where(host => !context.Epochs.IsRemoved(host)) ?? [];

    /// <summary>Proposes the removal of the hosts that are locked out, once there is a majority.</summary>
    private void ResumeForced()
    {
        if (_resumed is not null && (IsDecided(_resumed) || context.Now >= _resumed.Deadline))
        {
            coordinator.Forget(_resumed);
            _resumed = null;
        }

        if (_resumed is null && context.Admissions.LockedOut.Count > 0 && UndecidedLockouts().Any()
            && coordinator.CanDecide([]) && IsFirstToResume())
        {
            ImmutableArray<RemovalTarget> targets = [.. UndecidedLockouts().Select(Forced)];
            coordinator.Want(_resumed = new(Request: 0, targets, AssertOff: false, context.Now + context.Settings.RequestTimeout));
        }
    }

    /// <summary>The author is unknown if it has left, or runs a version before 0.5.0.</summary>
    private RemovalTarget Forced(NodeId host) => new(host, context.Table.NameOf(host))
    {
        By = context.Admissions.Records.Keys.Where(author => HasForced(author, host))
            .Select(context.Table.NameOf)
            .FirstOrDefault("an unknown host"),
    };

    private bool HasForced(NodeId author, NodeId host) => context.AttributesOf(author).Values
        .GetValueOrDefault(ForcedAttribute, "").Split(' ').Contains(host.ToShortString());

    /// <summary>Every host repeats a lock-out. If all proposed its removal, each would reject the others.</summary>
    private bool IsFirstToResume() => !context.Requester.Peers
        .Where(peer => peer < context.Self && context.Table.Nodes.ContainsKey(peer))
        .Any(peer => context.Admissions.Of(peer)?.LockedOut.Intersect(UndecidedLockouts()).Any() == true);

    private void Drop(PendingRemoval wanted)
    {
        _undecided.Remove(wanted);
        coordinator.Forget(wanted);
    }

    private void Decided(PendingRemoval wanted)
    {
        if (wanted.AssertOff)
        {
            foreach (RemovalTarget target in wanted.Targets.Where(target => !orphans.IsOut(target.Node)))
            {
                string self = context.Table.NameOf(context.Self);
                context.Outbox.Announce(EpochProblems.AssertedOff.Raise(target.Name, (self, host: target.Name, id: $"{target.Node}")));
                context.Journal.Put(RecordKey.AssertedOff(target.Node), new AssertedOff(self).Encode());
            }
        }

        _decided.Add((wanted, context.Now + ReplyTimeout));
    }

    private string Describe(RemovalTarget target, bool isReplacement)
    {
        // Its addresses have passed to a later id, which waits for 'meshnet rejoin'.
        if (isReplacement && context.FormerIds.Present.Any())
        {
            return $"this host's stored id {target.Node.ToShortString()} is removed";
        }

        Removal removal = context.Epochs.Removals[target.Node];
        string successor = context.Table.NameOf(context.Epochs.SuccessorOf(removal));
        if (logs.IsSettled(target.Node))
        {
            return isReplacement
                ? $"{TitleOf(target)} was removed, and its addresses can be used again"
                : $"{TitleOf(target)} was removed, and {successor} has taken over its addresses and networks";
        }

        string[] missing = [.. orphans.WaitsFor(removal)];
        string when = missing.Length == 0 ? "" : $" after {string.Join(", ", missing)}";
        return $"{TitleOf(target)} was removed; {successor} takes over its addresses and networks{when}";
    }

    private IEnumerable<string> Admitted(RemovalTarget target) =>
        context.Admissions.AdmittedBy(target.Node).Select(context.Table.NameOf).Order(StringComparer.Ordinal).ToArray() is { Length: > 0 } hosts
            ? [$"{TitleOf(target)} let in {string.Join(", ", hosts)}: if it was compromised, check those hosts too"]
            : [];

    private string NoMajority(PendingRemoval wanted)
    {
        string names = string.Join(", ", wanted.Targets.Select(TitleOf).Distinct());
        if (context.Epochs.Current is null)
        {
            return $"{names} cannot be removed: this host does not know the mesh's voters yet; try again when 'meshnet status' shows other hosts";
        }

        if (wanted.AssertOff && !context.Epochs.Current.Voters.Except(wanted.Targets.Select(one => one.Node)).Any())
        {
            return $"{names} cannot be removed, because no voter would remain: bring one back, or run "
                + "'meshnet reset --force' on the remaining hosts and create the mesh again";
        }

        NodeId[] lockedOut = [.. UndecidedLockouts()];
        bool assertsAll = wanted.AssertOff && !lockedOut.Except(wanted.Targets.Select(target => target.Node)).Any();
        if (!assertsAll && EpochProblems.Deadlock(context.Epochs.Current.Voters, lockedOut) is { } deadlock)
        {
            return $"{names} cannot be removed yet, because {deadlock}";
        }

        IEnumerable<NodeId> off = wanted.AssertOff ? wanted.Targets.Select(target => target.Node) : [];
        string missing = string.Join(", ", coordinator.MissingVoters.Except(off).Select(context.Table.NameOf));
        string all = string.Join(' ', coordinator.MissingVoters.Union(wanted.Targets.Select(target => target.Node)).Select(_names.ArgumentFor));
        return $"removing {names} needs {coordinator.NeededVoters} of the {coordinator.VoterCount} voters, and too few can be reached"
            + (missing.Length > 0 ? $" (no answer from {missing})" : "")
            + $": try again when they are back or, if they are off for good, name them all: 'meshnet node rm {all} --assert-off'";
    }
}

/// <summary>A request to remove nodes that no epoch has decided yet.</summary>
public sealed record PendingRemoval(long Request, ImmutableArray<RemovalTarget> Targets, bool AssertOff, TimeSpan Deadline)
{
    /// <summary>Hosts that were named too, but have left by themselves.</summary>
    public ImmutableArray<RemovalTarget> Left { get; init; } = [];

    /// <inheritdoc cref="RemoveNodes.Force"/>
    public bool Force { get; init; }

    /// <inheritdoc cref="RemoveNodes.IsReplacement"/>
    public bool IsReplacement { get; init; }
}
