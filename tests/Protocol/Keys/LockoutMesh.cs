using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Tests.Mesh;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>A mesh whose tokens only admit, with the daemon's part of a join.</summary>
internal sealed class LockoutMesh(int hosts, MeshSettings settings)
{
    public LockoutMesh(int hosts, Sabotage sabotage = Sabotage.None)
        : this(hosts, new MeshSettings { Sabotage = sabotage })
    {
    }

    public StateMachineCluster Cluster { get; } = new(hosts, settings);

    public void Pass(double seconds) => Cluster.Pass(TimeSpan.FromSeconds(seconds));

    public KeyReport Report(int host) => Cluster.Ask<KeyReport>(host, GetKeyReport.Instance);

    public AdmissionToken Token(int host) => AdmissionToken.Find(Cluster.Ask<JoinSecret>(host, new GetOwnToken()).Secret)!;

    public bool Admits(int host, AdmissionToken token) => Report(host).Admission!.Admits(token.Channel, KeyPair.Of(token).Public);

    /// <summary>The joiner reaches the hosts that its contact reaches.</summary>
    public int Join(int contact, AdmissionToken token)
    {
        NodeId joiner = new((UInt128)(Cluster.Nodes.Count + 1));
        foreach (NodeId far in Cluster.Nodes.Where(other => Cluster.Cut.Contains((Cluster.Nodes[contact], other))))
        {
            Cluster.Cut.UnionWith([(joiner, far), (far, joiner)]);
        }

        int index = Cluster.Join(Cluster.Ask<JoinSecret>(contact, GetJoinSecret.Instance).Secret);
        Pass(2);
        Cluster.Send(index, new NoteAdmission(token.Id, null));
        return index;
    }

    public long Remove(int by, int host, bool assertOff = true, bool force = false) => Cluster.Send(by, new RemoveNodes([Cluster.Nodes[host].ToString()], assertOff, force));

    public void Describe(int host, Func<NodeRecord, NodeRecord> change)
    {
        MeshStateMachine machine = Cluster.Machine(host);
        machine.Describe(change(machine.View.Nodes[machine.Self]), Cluster.Now);
        Pass(1);
    }

    public void Boot(int host)
    {
        Cluster.Start(Cluster.Nodes[host]);
        Cluster.Heal();
    }

    public bool HasHeard(int host, int removed) => Cluster.Ask<EpochReport>(host, GetEpoch.Instance).Removals.Any(removal => removal.Node == Cluster.Nodes[removed]);

    /// <summary>Whether a host accepts gossip under any key that the other has.</summary>
    public bool ListensTo(int host, int other) =>
        Cluster.Keys(host).Keys.Any(key => !key.IsRetired && Cluster.Keys(other).Find(key.Id.Fingerprint) is not null);

    public bool HaveOneKey(params IEnumerable<int> members) =>
        members.All(host => Cluster.Keys(host).IsSettled) && members.Select(host => Cluster.Keys(host).Primary.Fingerprint).Distinct().Count() == 1;
}
