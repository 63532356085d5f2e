using MeshNet.Protocol.Keys;
using MeshNet.Simulation.Checks;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>Plays one <see cref="Coincidence"/>, checks after each step, and finally brings all hosts back.</summary>
internal sealed class CoincidenceRun(Coincidence coincidence, Action<string>? trace)
{
    private const int Step = OperatedMesh.StepMilliseconds;

    private static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(90);

    private readonly OperatedMesh _mesh = new(coincidence, trace);
    private readonly List<CommandWatch> _watches = [];
    private readonly List<Host> _rebooted = [];

    /// <summary>The hosts whose kernel has been off or cut off.</summary>
    private readonly HashSet<Host> _disturbed = [];

    private Stage Stage => _mesh.Stage;

    private OperatorCommand[] Commands => coincidence.Procedure.Commands;

    public void Play()
    {
        Await(FindLoss);
        Array.ForEach(Commands, command => command.Prepare?.Invoke(_mesh));
        Await(() => _mesh.Target.IsLeaving ? "the target has not left" : null);
        Stage.Pass(3000);
        Happen(isBefore: true);
        trace?.Invoke($"step: {coincidence.Procedure.Name}");
        _watches.AddRange(Commands.Select(command => new CommandWatch(_mesh, command)));
        _watches.ForEach(watch => watch.Run(mayBeRefused: coincidence.Incidents[0].IsBefore));
        PassAndCheck();
        Happen(isBefore: false);
        trace?.Invoke("step: recovery");
        Recover();
    }

    private void Happen(bool isBefore)
    {
        foreach (Incident incident in coincidence.Incidents.Where(incident => incident.IsBefore == isBefore))
        {
            trace?.Invoke($"step: {incident}");
            Happen(incident.Kind, Stage.Hosts[incident.Host]);
            PassAndCheck();
        }
    }

    private void Happen(IncidentKind kind, Host host)
    {
        switch (kind)
        {
            case IncidentKind.StopsDaemon:
                host.Crash();
                break;
            case IncidentKind.LosesPower:
                host.LosePower();
                _rebooted.Add(host);
                break;
            case IncidentKind.Restarts:
                OperatedMesh.Restart(host);
                break;
            case IncidentKind.IsCutOff:
                _mesh.CutOff(host);
                break;
            case IncidentKind.Leaves:
                _mesh.Leave(host);
                break;
            case IncidentKind.IsRemoved:
                _mesh.Lose(host);
                _mesh.Remove(host);
                break;
            case IncidentKind.IsReplaced:
                Happen(IncidentKind.IsRemoved, host);
                Stage.Pass(Step);
                _mesh.AddHost(waitsForAll: true);
                break;
        }
    }

    private void PassAndCheck()
    {
        _disturbed.UnionWith(Stage.Hosts.Where(host => !_mesh.IsConnected(host)));
        Flows flows = FlowsAmong(MayLosePackets() ? [] : _mesh.Honest.Except(_disturbed));
        flows.Run(Step, step: 1000);
        flows.RequireNoLoss("I3", "although both kernels and the path between them were up");
        Check();
    }

    /// <summary>An open host that goes away may be a relay, which takes seconds and a daemon to replace.</summary>
    private bool MayLosePackets()
    {
        IEnumerable<Host> gone = Stage.Hosts.Except(_mesh.Honest).Concat(_disturbed);
        bool losesRelay = coincidence.HasNat && gone.Any(host => host.Network.Site is null);
        return losesRelay || (coincidence.Procedure.ChangesPaths && _watches.Count > 0);
    }

    private void Check()
    {
        KernelChecks.Check(_mesh, _rebooted);
        _watches.ForEach(watch => watch.Check());
    }

    private void Recover()
    {
        _mesh.BringAllBack();
        Stage.Pass(Step);
        Await(FindUnsettled);
        _mesh.RemoveLost();
        Await(FindUnsettled);
        _mesh.AddWaitingHosts();
        Await(() => FindUnsettled() ?? FindDisagreement());
        Check();

        trace?.Invoke("step: all daemons restart");
        Array.ForEach(_mesh.Honest, OperatedMesh.Restart);
        Stage.Pass(Step / 3);
        Check();

        Array.ForEach(Commands, command => command.Finish?.Invoke(_mesh));
        trace?.Invoke("step: an operator follows the remedies");
        if (Stage.FollowRemedies(_mesh.Server))
        {
            Await(() => FindUnsettled() ?? FindLoss());
            KernelChecks.Check(_mesh, rebooted: []);
        }
    }

    private void Await(Func<string?> missing)
    {
        Stage.Pass(1000);
        Stage.Until(RecoveryMax, missing, stepMilliseconds: 1000);
    }

    private string? FindDisagreement() =>
        _watches.Select(watch => watch.FindDisagreement()).FirstOrDefault(text => text is not null);

    /// <summary>The honest hosts reach each other, and have the same records and one key.</summary>
    private string? FindUnsettled()
    {
        ulong root = Stage.Status(_mesh.Server).RootHash;
        foreach (Host host in _mesh.Honest)
        {
            KeyReport report = KeyCommands.ReportOf(host);
            IEnumerable<NodeId> reached = report.Hosts.Where(row => row.Reachable).Select(row => row.Node);
            if (_mesh.Honest.ExceptBy(reached, peer => peer.Id).FirstOrDefault() is { } peer)
            {
                return $"{host.Name} does not reach {peer.Name}";
            }

            if (Stage.Status(host).RootHash != root || !Keyring.Load(host.Disk.Read, _mesh.World.Secret).IsSettled)
            {
                return $"{host.Name} has other records or keys than {_mesh.Server.Name}";
            }
        }

        return null;
    }

    private string? FindLoss()
    {
        if (_mesh.Honest.FirstOrDefault(host => host.Engine.Containers.Values.Any(one => !one.IsRunning)) is { } idle)
        {
            return $"a container of {idle.Name} does not run";
        }

        Flows flows = FlowsAmong(_mesh.Honest);
        flows.Run(500, step: 500);
        return flows.FindLoss();
    }

    private Flows FlowsAmong(IEnumerable<Host> hosts) => new(
        _mesh.World, hosts.Select(host => OperatedMesh.Serving(host, OperatedMesh.PortOf(host))).OfType<Container>());
}
