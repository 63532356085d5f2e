namespace MeshNet.Protocol.Bootstrap;

/// <summary>
/// Decides, for a host that is in no mesh, whether it joins one, founds one or waits. Each round probes all seeds. A member's answer means join. The lowest seed founds
/// only with the vote of every seed in its list, and a seed has one vote, so two hosts whose lists share a seed never both found.
/// </summary>
/// <param name="stored">The vote that this host gave before it restarted.</param>
public sealed class BootstrapStateMachine(BootstrapOptions options, IRandomSource random, FounderVote? stored)
{
    private const int MembersMax = 8;

    /// <summary>How many addresses a message names.</summary>
    private const int NamedMax = 5;

    private readonly ulong _id = random.NextUInt64();
    private readonly Dictionary<IPEndPoint, SeedAnswer> _answers = [];

    /// <summary>Hosts that were heard as members, seeds or not. Each proves that a mesh exists until it answers as a waiting host.</summary>
    private readonly List<IPEndPoint> _members = [];

    /// <summary>The probed addresses that sent packets which the secret does not authenticate.</summary>
    private readonly List<IPAddress> _strangers = [];

    private FounderVote? _vote = options.Sabotage == BootstrapSabotage.ForgetVote ? null : stored;
    private FounderVote? _voteBeforeRound;
    private SeedList _seeds = new([]);
    private ImmutableArray<IPEndPoint> _targets = [];
    private IPEndPoint? _self;
    private TimeSpan _stableSince;
    private ulong _round;
    private ulong _ballot;
    private bool _hasCollided;

    /// <param name="self">This host's advertised address.</param>
    public ImmutableArray<BootstrapEffect> BeginRound(SeedList seeds, IPEndPoint self, TimeSpan now)
    {
        if (!self.Equals(_self) || seeds.Addresses.Except(_seeds.Addresses).Any() || _seeds.Addresses.Except(seeds.Addresses).Any())
        {
            (_stableSince, _ballot) = (now, 0);
        }

        (_seeds, _self, _round, _voteBeforeRound) = (seeds, self, random.NextUInt64(), _vote);
        _targets = [.. seeds.Addresses.Concat(_members).Concat(_vote is null ? [] : [_vote.Founder]).Distinct()];
        _answers.Clear();
        _strangers.Clear();

        // Not over the network: behind NAT, a host may not reach its own public address.
        _answers[self] = Answer(new SeedProbe(_round, self, self), self, now);
        return [.. _targets.Where(target => !target.Equals(self)).Select(target => new BootstrapEffect.Send(target, new SeedProbe(_round, target, self) { Ballot = _ballot }))];
    }

    public ImmutableArray<BootstrapEffect> Receive(SeedMessage message, IPEndPoint source, TimeSpan now)
    {
        if (message is SeedAnswer answer && answer.Round == _round && _targets.Contains(answer.Target))
        {
            _answers[answer.Target] = answer;
        }

        if (message is not SeedProbe probe || _self is null)
        {
            return [];
        }

        if (probe.Role != SeedRole.Waiting && options.Sabotage != BootstrapSabotage.IgnoreMembersProbes)
        {
            NoteMember(probe.Address);
        }

        if (probe.Ballot != 0 && _ballot == 0 && IsReady(now) && (_vote is null || options.Sabotage == BootstrapSabotage.VoteTwice))
        {
            _vote = new(probe.Ballot, probe.Address);
            return [new BootstrapEffect.Save(_vote), new BootstrapEffect.Send(source, Answer(probe, _self, now))];
        }

        return [new BootstrapEffect.Send(source, Answer(probe, _self, now))];
    }

    /// <summary>A packet failed authentication. Anyone can send one, so it affects only the wording of the reason.</summary>
    public void ReceiveUnauthenticated(IPAddress source)
    {
        if (_targets.Any(target => target.Address.Equals(source)) && !_strangers.Contains(source))
        {
            _strangers.Add(source);
        }
    }

    /// <summary>The last effect is the decision: found, join or wait.</summary>
    public ImmutableArray<BootstrapEffect> EndRound(TimeSpan now)
    {
        SeedAnswer[] answers = [.. AnswersOf(_targets)];
        _members.RemoveAll(member => _answers.GetValueOrDefault(member) is { Role: SeedRole.Waiting });
        SeedAnswer[] members = [.. answers.Where(answer => answer.Role != SeedRole.Waiting)];
        foreach (SeedAnswer member in members)
        {
            NoteMember(member.Target);
        }

        // Only a probe that was sent after the vote can show that its ballot is over.
        bool isReleased = _vote is not null && _vote == _voteBeforeRound
            && _answers.GetValueOrDefault(_vote.Founder) is { Role: SeedRole.Waiting } founder && founder.Ballot != _vote.Ballot;
        _vote = isReleased ? null : _vote;
        BootstrapEffect decision = members.Length > 0 ? JoinOneOf(members) : Obstacle() is { } reason ? new BootstrapEffect.Wait(reason) : Elect(now);
        return isReleased ? [new BootstrapEffect.Save(null), decision] : [decision];
    }

    private IEnumerable<SeedAnswer> AnswersOf(IEnumerable<IPEndPoint> addresses) => addresses.Select(address => _answers.GetValueOrDefault(address)).OfType<SeedAnswer>();

    private bool IsReady(TimeSpan now) => _members.Count == 0 && now - _stableSince >= options.StableMargin;

    private SeedAnswer Answer(SeedProbe probe, IPEndPoint self, TimeSpan now) =>
        new(probe.Round, probe.Target, self) { Host = _id, Ballot = _ballot, Vote = _vote?.Ballot ?? 0, IsReady = IsReady(now) };

    private void NoteMember(IPEndPoint member)
    {
        _ballot = 0;
        _members.Remove(member);
        _members.Add(member);
        if (_members.Count > MembersMax)
        {
            _members.RemoveAt(0);
        }
    }

    private BootstrapEffect JoinOneOf(SeedAnswer[] members)
    {
        if (members.FirstOrDefault(member => member.Mesh != members[0].Mesh) is { } other)
        {
            return new BootstrapEffect.Wait(BootstrapProblems.TwoMeshes.Raise("", (one: $"{members[0].Target}", other: $"{other.Target}")));
        }

        SeedAnswer[] open = [.. members.Where(member => member.Role == SeedRole.Member)];
        return open.Length == 0
            ? new BootstrapEffect.Wait(BootstrapProblems.SecretOutdated.Raise("", members[0].Mesh.ToShortString()))
            : new BootstrapEffect.Join(members[0].Mesh, open[random.Next(open.Length)].Target);
    }

    /// <summary>Why this round cannot tell that no mesh exists; null if it can.</summary>
    private Problem? Obstacle()
    {
        IPEndPoint[] silent = [.. _seeds.Addresses.Where(seed => !_answers.ContainsKey(seed))];
        IPEndPoint[] strangers = [.. silent.Where(seed => _strangers.Contains(seed.Address))];
        int hosts = AnswersOf(_seeds.Addresses).DistinctBy(answer => answer.Host).Count();
        return _seeds.Error is { } error ? BootstrapProblems.SeedsUnknown.Raise("", error)
            : strangers.Length > 0 ? BootstrapProblems.SecretDiffers.Raise("", Named(strangers))
            : silent.Length > 0 && options.Sabotage != BootstrapSabotage.IgnoreSilentSeeds ? BootstrapProblems.SeedsSilent.Raise("", Named(silent))
            : _members.Count > 0 ? BootstrapProblems.MembersSilent.Raise("", Named([.. _members]))
            : hosts < options.SeedsMin ? BootstrapProblems.TooFewSeeds.Raise("", (found: $"{hosts}", needed: $"{options.SeedsMin}"))
            : null;
    }

    private BootstrapEffect Elect(TimeSpan now)
    {
        SeedAnswer[] seeds = [.. AnswersOf(_seeds.Addresses)];
        SeedAnswer lowest = seeds.OrderBy(seed => Convert.ToHexString(seed.Address.Address.GetAddressBytes()), StringComparer.Ordinal)
            .ThenBy(seed => seed.Address.Port).ThenBy(seed => seed.Host).First();
        SeedAnswer[] others = [.. seeds.Where(seed => seed.Host != _id)];
        if (lowest.Host != _id || _vote is not null)
        {
            _ballot = 0;
            return new BootstrapEffect.Wait(BootstrapProblems.Founding.Raise("", $"{_vote?.Founder ?? lowest.Address}"));
        }

        if (others.Any(seed => seed.Ballot != 0 || (seed.Vote != 0 && seed.Vote != _ballot)))
        {
            (_ballot, _hasCollided) = (0, true);
        }
        else if (IsReady(now) && others.All(seed => seed.IsReady))
        {
            if (_ballot != 0 && others.All(seed => seed.Vote == _ballot))
            {
                return new BootstrapEffect.Found();
            }

            // Founders with different lists can take each other's votes. A random delay lets one of them win.
            if (_ballot == 0 && (!_hasCollided || random.Next(2) == 0))
            {
                _ballot = random.NextUInt64() | 1;
            }
        }

        return new BootstrapEffect.Wait(BootstrapProblems.Founding.Raise("", $"{lowest.Address}"));
    }

    private static string Named(IPEndPoint[] addresses) =>
        string.Join(", ", addresses.Take(NamedMax)) + (addresses.Length > NamedMax ? $" and {addresses.Length - NamedMax} more" : "");
}
