namespace MeshNet.Docker.Import.Bridges;

/// <summary>Watches a host after a move until it agrees with its record, or clearly does not.</summary>
internal sealed class Verification(IConversionHost host, ConversionRecord record, Action<string> progress)
{
    /// <summary>A server that misses something usually exits within its first seconds.</summary>
    private const int AgreeingLooks = 4;

    /// <limit of="Networks" beyond="the bridge is restored">Seconds for containers to settle in an import</limit>
    private const int LooksMax = 30;

    /// <summary>Where a container names no port, a refusal at this one shows that the host answers.</summary>
    private const int DiscardPort = 9;

    private readonly List<(HostContainer Container, IPEndPoint Server, SocketError Answer)> _paths = [];

    /// <summary>Before the move: notes how the host answers the containers that call it at the gateway.</summary>
    public async Task ProbeHostAsync(CancellationToken cancellation)
    {
        foreach (HostContainer container in record.Containers)
        {
            foreach (IPEndPoint contact in AddressUses.GatewaysOf(container, record.Bridge.Pools))
            {
                IPEndPoint server = contact.Port == 0 ? new(contact.Address, DiscardPort) : contact;
                SocketError answer = await host.ProbeAsync(container.Id, server, cancellation);
                if (answer is SocketError.Success or SocketError.ConnectionRefused)
                {
                    _paths.Add((container, server, answer));
                }
            }
        }
    }

    /// <param name="refusals">Docker's errors by container id, which explain why those do not run.</param>
    /// <returns>The differences that last.</returns>
    public async Task<string[]> CompareAsync(
        LocalNetwork wanted, IReadOnlyDictionary<string, string> refusals, CancellationToken cancellation)
    {
        HostSurvey? earlier = null;
        for (int look = 1, agreeing = 0; ; look++)
        {
            HostSurvey survey = await host.SurveyAsync(cancellation);
            (HostContainer Then, HostContainer Now)[] pairs =
                [.. record.Containers.Join(survey.Containers, then => then.Id, now => now.Id, ValueTuple.Create)];
            string[] differences =
            [
                .. Differences.OfNetwork(wanted, survey.Network(wanted.Name)),
                .. pairs.SelectMany(pair => Describe(pair.Then, pair.Now)),
                .. await LostPathsAsync(cancellation),
            ];
            agreeing = differences.Length == 0 ? agreeing + 1 : 0;
            bool isFinal = look >= LooksMax || pairs.Any(pair => Differences.HasExited(pair.Then, pair.Now));
            if (agreeing == AgreeingLooks || (agreeing == 0 && isFinal))
            {
                Array.ForEach(pairs, pair => ReportPorts(pair.Then, pair.Now));
                return differences;
            }

            earlier = survey;
            await host.PauseAsync(TimeSpan.FromSeconds(1), cancellation);
        }

        IEnumerable<string> Describe(HostContainer then, HostContainer now) =>
            Differences.OfContainer(then, earlier?.Container(now.Id) ?? now, now, refusals.GetValueOrDefault(now.Id))
                .Select(phrase => $"container {now.Name} {phrase}");
    }

    private async Task<List<string>> LostPathsAsync(CancellationToken cancellation)
    {
        List<string> lost = [];
        foreach ((HostContainer container, IPEndPoint server, SocketError before) in _paths.ToArray())
        {
            SocketError answer = await host.ProbeAsync(container.Id, server, cancellation);
            if (answer == before || answer == SocketError.Success)
            {
                // The host's server should not see a connection every second.
                _paths.Remove((container, server, before));
            }
            else
            {
                lost.Add($"container {container.Name} no longer reaches this host at {server} (check its firewall)");
            }
        }

        return lost;
    }

    private void ReportPorts(HostContainer then, HostContainer now)
    {
        foreach (HostPort port in then.Ports)
        {
            if (Differences.SuccessorOf(port, now) is { } next && next != port)
            {
                progress($"container {now.Name} has the host port {next.Number} instead of {port.Number}");
            }
        }
    }
}
