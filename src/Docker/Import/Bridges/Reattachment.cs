using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// Replaces a Docker network by another of the same name, and moves the containers over. Every step is derived from
/// what Docker has now, so the same code begins a conversion, resumes it after a crash, and takes it back.
/// </summary>
/// <param name="note">Is told each step before it begins.</param>
internal sealed class Reattachment(IConversionHost host, string name, ImmutableArray<Move> moves, Action<string> note)
{
    /// <summary>
    /// Restart policies and the daemon's repairs also start and connect containers, which a pass can miss.
    /// </summary>
    private const int PassesMax = 4;

    /// <summary>In pauses. The daemon retries a network that Docker has refused at least every 30 s.</summary>
    private const int MirrorWaitMax = 450;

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
                note(network.IsMesh ? $"removing mesh network {name} from Docker" : $"removing bridge {name}");
                await host.RemoveNetworkAsync(network.Id, cancellation);
            }

            if (target is null)
            {
                await CreateAsync(bridge, cancellation);
            }

            foreach (Move move in pending)
            {
                note($"connecting container {move.Container.Name}");
                await host.ConnectAsync(move.Container.Id, move.Settings!, cancellation);
            }
        }
    }

    /// <summary>The containers that ran before and do not now, in the order in which to start them.</summary>
    public async Task<HostContainer[]> StoppedAsync(CancellationToken cancellation)
    {
        HostSurvey survey = await host.SurveyAsync(cancellation);
        return
        [
            .. moves.Select(move => move.Container)
                .Where(container => container.Running && survey.Container(container.Id) is { Running: false }),
        ];
    }

    public Task StartAsync(HostContainer container, CancellationToken cancellation)
    {
        note($"starting container {container.Name}");
        return host.StartAsync(container.Id, cancellation);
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
        bool hasSettings = !wanted.OptionsWithoutAddress.Except(now.Options).Any();
        bool hasAddress = wanted.FixedAddress == now.FixedAddress
            || (container.Running && wanted.FixedAddress.Length > 0 && wanted.FixedAddress == now.Address);
        bool isOnTarget = now.NetworkId == target?.Id || (now.NetworkId.Length == 0 && !container.Running);
        return !(isOnTarget && hasSettings && hasAddress);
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

    /// <summary>All at once, as Docker does at a shutdown: each can take ten seconds or more.</summary>
    private async Task StopAsync(string[] ids, CancellationToken cancellation)
    {
        if (ids.Length > 0)
        {
            IEnumerable<string> names = moves.Where(move => ids.Contains(move.Container.Id))
                .Select(move => move.Container.Name).Order(StringComparer.Ordinal);
            note($"stopping {Printable.List([.. names])}");
            await Task.WhenAll(ids.Select(id => host.StopAsync(id, cancellation)));
        }
    }

    private async Task DisconnectAsync(Move[] pending, CancellationToken cancellation)
    {
        HostSurvey survey = await host.SurveyAsync(cancellation);
        foreach (Move move in pending.Where(move => survey.Container(move.Container.Id)?.On(name) is not null))
        {
            note($"disconnecting container {move.Container.Name}");
            await host.DisconnectAsync(move.Container.Id, name, cancellation);
        }
    }

    private async Task CreateAsync(LocalNetwork? bridge, CancellationToken cancellation)
    {
        if (bridge is not null)
        {
            note($"creating bridge {name}");
            await host.CreateBridgeAsync(bridge, cancellation);
            return;
        }

        note($"waiting for Docker to get mesh network {name}");
        for (int waited = 0; await host.FindNetworkAsync(name, cancellation) is not { IsMesh: true }; waited++)
        {
            if (waited == MirrorWaitMax)
            {
                throw new CliException("the daemon has not created it in Docker: see 'meshnet status'");
            }

            await host.PauseAsync(cancellation);
        }
    }
}
