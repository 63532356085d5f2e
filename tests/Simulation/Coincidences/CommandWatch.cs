using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>Runs one command, and follows on which hosts it is in force (I10, I15).</summary>
internal sealed class CommandWatch(OperatedMesh mesh, OperatorCommand command)
{
    /// <summary>The hosts that showed the effect when their daemon last ran.</summary>
    private readonly HashSet<Host> _informed = [];
    private bool _hasSucceeded;

    private bool HasAuthor => mesh.Honest.Contains(mesh.Author);

    public void Run(bool mayBeRefused)
    {
        _hasSucceeded = command.Run(mesh);
        Stage.Require(_hasSucceeded || mayBeRefused, "service", $"{command.Name} is refused in a healthy mesh");
    }

    public void Check()
    {
        Host[] running = [.. mesh.Honest.Where(host => host.IsUp)];
        Array.ForEach(running, Observe);
        foreach (Host host in mesh.Honest.Where(_informed.Contains))
        {
            command.Check?.Invoke(mesh, host);
            if (_hasSucceeded && host.IsUp && command.Reports is not null)
            {
                CheckReport(host);
            }
        }
    }

    /// <summary>Call it when all hosts are connected.</summary>
    /// <returns>A sentence about a host that has not reached the final state; null if all have.</returns>
    public string? FindDisagreement()
    {
        ILookup<bool, Host> hosts = mesh.Honest.ToLookup(host => command.IsInForce(mesh, host));
        bool isExpected = (_hasSucceeded && HasAuthor) || hosts.Contains(true);
        if (command.Lifetime == Lifetime.WithAuthor && !Stage.View(mesh.Server).Nodes.ContainsKey(mesh.Author.Id))
        {
            isExpected = false;
        }

        string state = isExpected ? "not" : "still";
        return hosts[!isExpected].Select(host => $"{command.Name} is {state} in force on {host.Name}").FirstOrDefault();
    }

    private void Observe(Host host)
    {
        if (command.IsInForce(mesh, host))
        {
            _informed.Add(host);
            return;
        }

        bool isForgotten = _informed.Remove(host) && command.Lifetime == Lifetime.Permanent;
        Stage.Require(!isForgotten, "I15", $"{host.Name} has forgotten {command.Name}");
        bool isDue = command.Lifetime switch
        {
            Lifetime.Setting => true,
            Lifetime.Eventual => false,
            _ => host == mesh.Author,
        };
        Stage.Require(!(_hasSucceeded && isDue), "I10", $"{command.Name} succeeded without effect on {host.Name}");
    }

    private void CheckReport(Host host)
    {
        KeyReport report = KeyCommands.ReportOf(host);
        foreach (Host unaware in mesh.Honest.Except(_informed))
        {
            bool isKnown = report.Hosts.Any(row => row.Node == unaware.Id);
            string text = $"{host.Name} does not report that {unaware.Name} lacks {command.Name}";
            Stage.Require(!isKnown || command.Reports!(mesh, report, unaware), "I10", text);
        }
    }
}
