namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>
/// A history drawn from a seed: hosts start, are cut off, crash, freeze, doubt each other, leave and are removed. Then everything heals, and all live
/// hosts have to be one cluster within 15 s of the moment at which membership agrees, or 20 s if two of them never reach each other directly. After the grace
/// period nobody else is in it.
/// </summary>
internal sealed class AdminSupervisorHistory
{
    private readonly AdminSupervisorMesh _mesh;
    private bool _isOver;

    private AdminSupervisorHistory(AdminSupervisorMesh mesh) => _mesh = mesh;

    /// <returns>How long it took after membership agreed, or null when it took too long or did not last; and what happened.</returns>
    public static (TimeSpan? Took, string Log) Play(ulong seed, AdminSupervisorSabotage broken = AdminSupervisorSabotage.None)
    {
        AdminSupervisorHistory history = new(new AdminSupervisorMesh(seed, broken));
        history.Begin();
        for (int i = history.Draw(5); i >= 0; i--)
        {
            history.Error();
            history.Pass(history._mesh.Between(0, 15));
        }

        history.End();
        return (history.Await(), history._mesh.Log);
    }

    /// <summary>Runs until the hosts are together, and then on, to see that the cluster becomes clean and stays so.</summary>
    private TimeSpan? Await()
    {
        TimeSpan limit = TimeSpan.FromSeconds(_mesh.HasCuts ? 20 : 15);
        while (!_mesh.IsTogether())
        {
            if (_mesh.Now - _mesh.AgreedAt > limit)
            {
                _mesh.Hosts.Where(host => host.IsLive).ToList().ForEach(host => Note($"{host} is in {host.Admin?.Gossip}"));
                return null;
            }

            _mesh.RunFor(TimeSpan.FromMilliseconds(100));
        }

        TimeSpan took = _mesh.Now - _mesh.AgreedAt;
        _mesh.RunFor(_mesh.IsClean() ? limit : limit + _mesh.Options.DownGrace);
        return _mesh.IsClean() ? took : null;
    }

    private void Begin()
    {
        int hosts = 2 + Draw(8);
        for (int i = 0; i < hosts; i++)
        {
            _mesh.Add();
        }

        Note($"{hosts} hosts start");
        BootAll(Draw(2) == 0 ? 0.5 : 10);
    }

    private void Error()
    {
        AdminSupervisorHost victim = _mesh.Hosts[Draw(_mesh.Hosts.Count)];
        AdminSupervisorHost other = _mesh.Hosts[Draw(_mesh.Hosts.Count)];
        switch (Draw(10))
        {
            case 0 or 1:
                CutInTwo();
                break;
            case 2 when victim != other:
                Note($"{victim} and {other} do not reach each other");
                _mesh.Cut(victim, other);
                _mesh.LinksChanged();
                break;
            case 3:
                Note("all links are whole again");
                _mesh.Heal();
                break;
            case 4 when victim.IsOn:
                Note($"{victim} loses its power");
                victim.CutPower();
                break;
            case 5:
                Note("the power is cut everywhere, and hosts return in any order");
                _mesh.Hosts.ForEach(host => host.CutPower());
                BootAll(Draw(2) == 0 ? 3 : 30);
                break;
            case 6 when victim is { IsOn: true, IsFrozen: false }:
                Note($"{victim} is frozen");
                victim.Freeze();
                break;
            case 7 when victim.IsFrozen:
                Note($"{victim} goes on");
                victim.Resume();
                break;
            case 8 when victim != other && victim.IsOn:
                Note($"{victim} takes {other} for dead");
                _mesh.Doubt(victim, other, _mesh.Between(0.1, 10));
                break;
            case 9 when !victim.IsGone && _mesh.Hosts.Count(host => !host.IsGone) > 2:
                bool removed = Draw(2) == 0 || !victim.IsOn;
                Note($"{victim} {(removed ? "is removed" : "leaves")}");
                victim.Go(removed);
                break;
            default:
                Note("a host joins");
                _mesh.Add().Boot();
                break;
        }
    }

    private void CutInTwo()
    {
        List<AdminSupervisorHost> hosts = [.. _mesh.Hosts];
        _mesh.Random.Shuffle(hosts);
        int size = 1 + Draw(hosts.Count - 1);
        Note($"{string.Join(", ", hosts.Take(size))} are cut off");
        foreach (AdminSupervisorHost one in hosts.Take(size))
        {
            hosts.Skip(size).ToList().ForEach(other => _mesh.Cut(one, other));
        }

        _mesh.LinksChanged();
    }

    /// <summary>All is well again, except that some hosts may stay off, and two that reach each other only through third ones.</summary>
    private void End()
    {
        Note("everything heals");
        _mesh.Heal();
        _mesh.Hosts.Where(host => host.IsFrozen).ToList().ForEach(host => host.Resume());
        _mesh.Hosts.Where(host => Draw(3) > 0).ToList().ForEach(Boot);
        _isOver = true;
        if (_mesh.Hosts.Count(host => host.IsLive) > 3 && Draw(4) == 0)
        {
            AdminSupervisorHost[] live = [.. _mesh.Hosts.Where(host => host.IsLive)];
            Note($"{live[0]} and {live[1]} never reach each other");
            _mesh.Cut(live[0], live[1]);
        }
    }

    private void BootAll(double secondsMax)
    {
        foreach (AdminSupervisorHost host in _mesh.Hosts.Where(host => !host.IsGone))
        {
            _mesh.After(_mesh.Between(0, secondsMax), () => Boot(host));
        }
    }

    private void Boot(AdminSupervisorHost host)
    {
        if (!host.IsOn && !host.IsGone && !_isOver)
        {
            host.Boot();
        }
    }

    private int Draw(int bound) => _mesh.Random.Next(bound);

    private void Pass(TimeSpan time) => _mesh.RunFor(time);

    private void Note(string what) => _mesh.Note(what);
}
