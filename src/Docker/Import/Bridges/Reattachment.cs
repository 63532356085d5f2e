using MeshNet.Actors.Docker;
using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// Replaces a Docker network by another of the same name, and moves the containers over. Every step is derived from
/// what Docker has now, so the same code converts a bridge and restores it from any state.
/// </summary>
/// <param name="note">Is told each step before it begins, and the ids of the containers that the step stops.</param>
internal sealed class Reattachment(
    IConversionHost host, string name, ImmutableArray<Move> moves, Action<string, ImmutableArray<string>> note)
{
    /// <summary>
    /// Restart policies and the daemon's repairs also start and connect containers, which a pass can miss.
    /// </summary>
    private const int PassesMax = 4;

    /// <summary>In pauses. The daemon retries a network that Docker has refused at least every 30 s.</summary>
    private const int MirrorWaitMax = 450;

    /// <limit of="Networks" beyond="the bridge is restored">Seconds that an import waits for a health check</limit>
    private const int HealthSecondsMax = 300;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Afterwards every container has its settings on the new network. Some may be stopped.</summary>
    /// <param name="bridge">Null if the new network is the mesh's, which the daemon creates in Docker.</param>
    public async Task AttachAsync(LocalNetwork? bridge, CancellationToken cancellation)
    {
        for (int pass = 0; ; pass++)
        {
            HostSurvey survey = await host.SurveyAsync(cancellation);
            LocalNetwork[] named = [.. survey.Networks.Where(network => network.Name == name)];
            LocalNetwork? target = named.FirstOrDefault(network => network.IsMesh == (bridge is null));
            LocalNetwork[] old = [.. named.Where(network => network.Id != target?.Id)];
            Move[] pending = [.. moves.Where(move => IsPending(move, survey, target))];
            string[] stopping = ToStop(survey, pending);
            if (target is not null && old.Length + pending.Length + stopping.Length == 0)
            {
                return;
            }

            if (pass == PassesMax)
            {
                throw new CliException($"something else keeps changing network {name} or its containers: stop that");
            }

            await StopAsync(stopping, cancellation);
            await DisconnectAsync(pending, cancellation);
            foreach (LocalNetwork network in old)
            {
                Note(network.IsMesh ? $"removing mesh network {name} from Docker" : $"removing bridge {name}");
                await host.RemoveNetworkAsync(network.Id, cancellation);
            }

            if (target is null)
            {
                await CreateAsync(bridge, cancellation);
            }

            await ConnectAsync(pending.Select(move => (move.Container, move.Settings!)), cancellation);
        }
    }

    /// <summary>Starts the containers that ran before and do not now, each once its dependencies are ready.</summary>
    /// <param name="refusals">
    /// Takes Docker's errors by container id, so that one container does not keep the others down. Without it, the
    /// first error is thrown.
    /// </param>
    public async Task StartAsync(Dictionary<string, string>? refusals, CancellationToken cancellation)
    {
        HostSurvey survey = await host.SurveyAsync(cancellation);
        HashSet<string> awaited = [];
        foreach ((HostContainer container, Attachment? settings, _) in moves.Where(move => move.Container.Running))
        {
            if (survey.Container(container.Id) is not { Running: false } now
                || (settings is not null && now.On(name) is null))
            {
                continue;
            }

            foreach (Move other in moves.Where(move => container.AwaitsHealthOf(move.Container)))
            {
                bool wasHealthy = other.Container is { Running: true, Health: not EndpointHealth.Unhealthy };
                if (wasHealthy && awaited.Add(other.Container.Id)
                    && !await BecomesHealthyAsync(other.Container, cancellation) && refusals is null)
                {
                    throw new CliException($"it is not healthy, so {container.Name} cannot start");
                }
            }

            try
            {
                Note($"starting container {container.Name}");
                await host.StartAsync(container.Id, cancellation);
            }
            catch (EngineException refusal) when (refusal.Fault == EngineFault.Refused && refusals is not null)
            {
                refusals[container.Id] = refusal.Message;
            }
        }
    }

    /// <summary>Docker 29 drops the network at which a container's start has failed, whichever that is.</summary>
    public async Task ReconnectDroppedAsync(CancellationToken cancellation)
    {
        HostSurvey survey = await host.SurveyAsync(cancellation);
        IEnumerable<(HostContainer, Attachment)> dropped =
            from move in moves
            from attachment in move.Container.Attachments
            where survey.Container(move.Container.Id) is { Running: false } now && now.On(attachment.Network) is null
            where survey.Network(attachment.Network) is not null
            select (move.Container, attachment);
        await ConnectAsync(dropped, cancellation);
    }

    /// <summary>Dependents stop first, and the rest all at once: each can take ten seconds or more.</summary>
    public async Task StopAsync(IEnumerable<string> ids, CancellationToken cancellation)
    {
        List<HostContainer> left = [.. moves.Select(move => move.Container).IntersectBy(ids, one => one.Id)];
        while (left.Count > 0)
        {
            // The last in the order of starts can always stop, even in a cycle.
            HostContainer[] next = [.. left.Where(one => one == left[^1] || !left.Any(other => other.Follows(one)))];
            IEnumerable<string> names = next.Select(container => container.Name).Order(StringComparer.Ordinal);
            note($"stopping {Printable.List([.. names])}", [.. next.Select(container => container.Id)]);
            await Task.WhenAll(next.Select(container => host.StopAsync(container.Id, cancellation)));
            left.RemoveAll(next.Contains);
        }
    }

    private void Note(string step) => note(step, []);

    private async Task<bool> BecomesHealthyAsync(HostContainer container, CancellationToken cancellation)
    {
        Note($"waiting for container {container.Name} to be healthy");
        for (TimeSpan waited = TimeSpan.Zero; waited.TotalSeconds < HealthSecondsMax; waited += s_pause)
        {
            EndpointHealth health = await host.ReadHealthAsync(container.Id, cancellation);
            if (health != EndpointHealth.Starting)
            {
                return health is EndpointHealth.Healthy or EndpointHealth.None;
            }

            await host.PauseAsync(s_pause, cancellation);
        }

        return false;
    }

    /// <summary>A refusal is thrown last, so that one container does not keep the others from their network.</summary>
    private async Task ConnectAsync(
        IEnumerable<(HostContainer Container, Attachment Settings)> connections, CancellationToken cancellation)
    {
        EngineException? first = null;
        foreach ((HostContainer container, Attachment settings) in connections)
        {
            try
            {
                Note($"connecting container {container.Name}");
                await host.ConnectAsync(container.Id, settings, cancellation);
            }
            catch (EngineException refusal) when (refusal.Fault == EngineFault.Refused)
            {
                first ??= new(refusal.Fault, $"container {container.Name}: {refusal.Message}", refusal);
            }
        }

        if (first is not null)
        {
            throw first;
        }
    }

    private bool IsPending(Move move, HostSurvey survey, LocalNetwork? target)
    {
        if (move.Settings is not { } wanted || survey.Container(move.Container.Id) is not { } container)
        {
            return false;
        }

        if (container.On(name) is not { } now)
        {
            return true;
        }

        // Docker 20.10 starts a container without networks on the one that it was created on, but without aliases.
        bool hasSettings = !wanted.Options.Except(now.Options).Any() && wanted.FixedAddress == now.FixedAddress;
        bool isOnTarget = now.NetworkId == target?.Id || (now.NetworkId.Length == 0 && !container.Running);
        return !(isOnTarget && hasSettings);
    }

    /// <summary>The ids of those that restart to move, and of those that would be left in a dead namespace.</summary>
    private string[] ToStop(HostSurvey survey, Move[] pending)
    {
        List<HostContainer> down = [];
        foreach (Move move in moves)
        {
            if (survey.Container(move.Container.Id) is not { } now || !move.Container.Running)
            {
                continue;
            }

            // After a boot, it can have another address than the plan assumed.
            bool isElsewhere = now.On(name) is { Address.Length: > 0 } on && on.Address != move.Settings?.FixedAddress;
            bool restarts = pending.Contains(move) && (move.Restarts || isElsewhere);
            if (!now.Running || (!now.AutoRemove && (restarts || down.Any(now.Needs))))
            {
                down.Add(now);
            }
        }

        return [.. down.Where(container => container.Running).Select(container => container.Id)];
    }

    private async Task DisconnectAsync(Move[] pending, CancellationToken cancellation)
    {
        HostSurvey survey = await host.SurveyAsync(cancellation);
        foreach (Move move in pending.Where(move => survey.Container(move.Container.Id)?.On(name) is not null))
        {
            Note($"disconnecting container {move.Container.Name}");
            await host.DisconnectAsync(move.Container.Id, name, cancellation);
        }
    }

    private async Task CreateAsync(LocalNetwork? bridge, CancellationToken cancellation)
    {
        if (bridge is not null)
        {
            Note($"creating bridge {name}");
            await host.CreateBridgeAsync(bridge, cancellation);
            return;
        }

        Note($"waiting for Docker to get mesh network {name}");
        for (int waited = 0; await host.FindNetworkAsync(name, cancellation) is not { IsMesh: true }; waited++)
        {
            if (waited == MirrorWaitMax)
            {
                throw new CliException("the daemon has not created it in Docker: see 'meshnet status'");
            }

            await host.PauseAsync(s_pause, cancellation);
        }
    }
}
