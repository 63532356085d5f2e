namespace MeshNet.Protocol.Bootstrap;

/// <summary>
/// A member's part of the bootstrap. It answers probes, and probes the seeds that are missing from its mesh, so that re-imaged seeds learn of the mesh instead of
/// founding another. While all seeds are live members it sends nothing.
/// </summary>
public sealed class SeedWatch(ClusterId mesh, IRandomSource random)
{
    /// <summary>About this many members probe a missing seed in each round, however large the mesh is.</summary>
    private const int ProbersPerRound = 8;

    /// <summary>For how many of its own probes a member believes a seed's last answer.</summary>
    private const int AnswerRounds = 10;

    private readonly ulong _nonce = random.NextUInt64();
    private readonly Dictionary<IPEndPoint, (SeedAnswer Answer, long Round)> _answers = [];
    private ImmutableArray<IPEndPoint> _missing = [];
    private IPEndPoint? _self;
    private SeedRole _role;
    private bool _hasLiveSeed;
    private long _round;

    /// <summary>Some seed is a live member, so no other mesh can be founded. A seed that is listed by a second address shows that by its answer.</summary>
    public bool HasSeed => _hasLiveSeed || Members.Any(answer => answer.Mesh == mesh);

    public IEnumerable<Problem> Problems =>
        Members.FirstOrDefault(answer => answer.Mesh != mesh) is { } other ? [BootstrapProblems.TwoMeshes.Raise("", (one: $"{_self}", other: $"{other.Target}"))]
        : HasSeed ? []
        : [BootstrapProblems.NoSeedInMesh.Raise("")];

    private IEnumerable<SeedAnswer> Members => _missing.Select(seed => _answers.GetValueOrDefault(seed))
        .Where(last => last.Answer is { Role: not SeedRole.Waiting } && _round - last.Round < AnswerRounds)
        .Select(last => last.Answer);

    /// <param name="alive">The addresses of the live members, this host included.</param>
    /// <param name="isSecretCurrent">The bootstrap secret is the mesh's key.</param>
    public ImmutableArray<BootstrapEffect> Advance(SeedList seeds, IPEndPoint self, IReadOnlyCollection<IPEndPoint> alive, bool isSecretCurrent)
    {
        ImmutableArray<IPEndPoint> missing = [.. seeds.Addresses.Except(alive)];
        foreach (IPEndPoint gone in _missing.Except(missing))
        {
            _answers.Remove(gone);
        }

        (_missing, _self, _hasLiveSeed) = (missing, self, missing.Length < seeds.Addresses.Length);
        _role = isSecretCurrent ? SeedRole.Member : SeedRole.MemberWithOtherKey;
        if (random.Next(Math.Max(1, alive.Count / ProbersPerRound)) != 0)
        {
            return [];
        }

        _round++;
        return [.. missing.Select(seed => new BootstrapEffect.Send(seed, new SeedProbe(_nonce, seed, self) { Role = _role }))];
    }

    public ImmutableArray<BootstrapEffect> Receive(SeedMessage message, IPEndPoint source)
    {
        if (message is SeedAnswer answer && answer.Round == _nonce && _missing.Contains(answer.Target))
        {
            _answers[answer.Target] = (answer, _round);
        }

        return message is SeedProbe && _self is not null
            ? [new BootstrapEffect.Send(source, new SeedAnswer(message.Round, message.Target, _self) { Role = _role, Mesh = mesh })]
            : [];
    }
}
