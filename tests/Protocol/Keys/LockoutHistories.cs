using MeshNet.Protocol.Tests.Mesh;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>Removed hosts keep their disks and come back, among partitions, crashes, joins, rotations and further removals (R27).</summary>
public sealed class LockoutHistories
{
    private const int Founders = 7;

    /// <summary>MESHNET_LOCKOUT_SEEDS=FIRST,COUNT runs other seeds.</summary>
    [Fact]
    public void No_removed_host_returns_and_no_member_is_locked_out()
    {
        int[] range = Environment.GetEnvironmentVariable("MESHNET_LOCKOUT_SEEDS")?.Split(',').Select(int.Parse).ToArray() ?? [1, Effort.Of(20)];
        string[] violations = [.. Enumerable.Range(range[0], range[1]).Select(seed => new History((ulong)seed, Sabotage.None).Run()).OfType<string>()];
        Assert.True(violations.Length == 0, string.Join('\n', violations));
    }

    [Theory]
    [InlineData(Sabotage.KeepKeyAtRemoval, "listens to")]
    [InlineData(Sabotage.KeepTokenOfRemoved, "admits the token")]
    public void The_check_fails_when_the_rule_is_broken(Sabotage sabotage, string violation) =>
        Assert.Contains(Enumerable.Range(1, 20), seed => new History((ulong)seed, sabotage).Run()?.Contains(violation, StringComparison.Ordinal) == true);

    private sealed class History(ulong seed, Sabotage sabotage)
    {
        private readonly SplitMix64 _random = new(seed);
        private readonly LockoutMesh _mesh = new(Founders, sabotage);
        private readonly List<int> _stolen = [];
        private readonly List<int> _undone = [];
        private readonly Dictionary<int, int> _contacts = [];
        private AdmissionToken[] _tokens = [];

        private StateMachineCluster Cluster => _mesh.Cluster;

        /// <summary>An operator's rotation rightly locks out a host that joins meanwhile, so a history has only one of the two.</summary>
        private bool HasJoins => seed % 2 == 1;

        private int[] Members => [.. Enumerable.Range(0, Cluster.Nodes.Count).Except(_stolen).Except(_undone)];

        /// <returns>The first violation, or null.</returns>
        public string? Run()
        {
            _tokens = [.. Members.Select(_mesh.Token)];
            for (int step = 0; step < 30; step++)
            {
                Step(_random.Next(Cluster.Nodes.Count));
                if (Find((host, thief) => _mesh.HasHeard(host, thief) && _mesh.Admits(host, _tokens[thief]), "admits the token of") is { } early)
                {
                    return early;
                }
            }

            Array.ForEach([.. Members.Concat(_stolen).Where(host => !Cluster.IsUp(host))], _mesh.Boot);
            Cluster.Heal();
            _mesh.Pass(40);
            // The operator repeats the removals that found no majority.
            _stolen.ForEach(thief => _mesh.Remove(0, thief, assertOff: false));
            _mesh.Pass(10);
            // A host that only removed hosts have heard of cannot be told from one that they made up.
            _undone.AddRange(Members.Where(host => Cluster.Machine(0).Replicas.Log(Cluster.Nodes[host]) is null && _stolen.Contains(FounderBehind(host))));
            return Find(_mesh.ListensTo, "listens to") ?? Find((host, thief) => _mesh.Admits(host, _tokens[thief]), "admits the token of")
                ?? (!_mesh.HaveOneKey(Members) ? $"seed {seed}: a member is locked out: {string.Join(", ", Members.Select(Describe))}"
                    : HasJoins && !Members.All(host => _mesh.Admits(host, _tokens[0])) ? $"seed {seed}: a member's token has ended"
                    : null);
        }

        private int FounderBehind(int host) => host < Founders ? host : FounderBehind(_contacts[host]);

        private string Describe(int host) => $"{host}: {Cluster.Keys(host).Primary} {_mesh.Report(host).Error?.Type.Code}";

        private string? Find(Func<int, int, bool> holds, string what) =>
            (from host in Members.Where(Cluster.IsUp) from thief in _stolen where holds(host, thief) select $"seed {seed}: host {host} {what} host {thief}").FirstOrDefault();

        private void Step(int host)
        {
            bool isUp = Cluster.IsUp(host);
            bool isWorking = isUp && !_stolen.Contains(host);
            switch (_random.Next(10))
            {
                case 0 or 1 when isWorking && _stolen.Count < 3: Steal(host, 1 + _random.Next(Founders - 1)); break;
                case 2 when isUp && !HasJoins: Cluster.Send(host, RotateKey.Instance); break;
                case 2 when isWorking && Cluster.Ask(host, GetJoinSecret.Instance) is JoinSecret && _mesh.Admits(host, _tokens[0]): Join(host); break;
                case 3 when isUp: Cluster.Stop(host); break;
                case 4 or 5 when !isUp && !_undone.Contains(host): Cluster.Start(Cluster.Nodes[host]); break;
                case 6: Partition(); break;
                case 7: Cluster.Heal(); break;
                default: _mesh.Pass(0.1 * (1 + _random.Next(80))); break;
            }
        }

        /// <summary>The daemon undoes a join that does not get the mesh's state.</summary>
        private void Join(int contact)
        {
            int joiner = _mesh.Join(contact, _tokens[0]);
            _contacts[joiner] = contact;
            if (_mesh.Report(joiner).Admission?.Hosts.ContainsKey(Cluster.Nodes[joiner]) != true)
            {
                Cluster.Stop(joiner);
                _undone.Add(joiner);
            }
        }

        private void Partition()
        {
            Cluster.Heal();
            int[] all = [.. Enumerable.Range(0, Cluster.Nodes.Count)];
            int[] side = [.. all.Where(_ => _random.Next(3) == 0)];
            Cluster.CutBetween(side, [.. all.Except(side)]);
        }

        private void Steal(int by, int target)
        {
            if (target != by && !_stolen.Contains(target))
            {
                _stolen.Add(target);

                // The first host is never stolen, so no two hosts lock each other out.
                _mesh.Remove(by, target, assertOff: false, force: by == 0);
            }
        }
    }
}
