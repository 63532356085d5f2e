using MeshNet.Actors.HostSubnets;
using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;
using static MeshNet.Actors.Docker.Mirror.MirroredNetworks;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>
/// Plans the steps that reconcile the engine's networks with the mesh's (R15): each open mesh network has one mirror, each engine network of our driver is known to the
/// mesh, and closed ones are removed. Level-triggered, and a failing network blocks no other.
/// </summary>
/// <remarks>Pure: takes views, lists and results of steps, gives steps.</remarks>
/// <param name="queue">Limits the steps that run at once, and delays their retries.</param>
public sealed class NetworkMirror(WorkQueue queue, Sabotage sabotage = Sabotage.None)
{
    /// <summary>A host that joins a large mesh lacks thousands of networks at first.</summary>
    private const int MissingReportedMax = 8;

    private readonly SortedDictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);

    /// <summary>User-created networks that lost a name race, by engine id, with the mesh's message.</summary>
    private readonly SortedDictionary<string, string> _losers = new(StringComparer.Ordinal);

    /// <summary>Networks reported to the mesh, by engine id, with the view's revision at the time. A later view shows the result.</summary>
    private readonly SortedDictionary<string, ulong> _reported = new(StringComparer.Ordinal);

    /// <summary>User-created networks that redefine one that is still in use, by engine id. They keep the name, so that no container starts on the old definition.</summary>
    private readonly SortedDictionary<string, Redefinition> _redefinitions = new(StringComparer.Ordinal);

    /// <summary>The mirrors that this daemon has created, by engine id.</summary>
    private readonly SortedDictionary<string, NetworkId> _mirrors = new(StringComparer.Ordinal);
    private MirrorState _state = new();
    private TimeSpan _now;

    /// <summary>When the next step that has failed may begin; null if none is waiting.</summary>
    public TimeSpan? NextAttempt => queue.NextRetry(_now);

    /// <summary>The failed steps, and the networks that the engine lacks although no step has failed.</summary>
    public IEnumerable<Problem> Problems => _attempts.Values.Select(attempt => attempt.Problem).OfType<Problem>().Concat(
        from id in _state.Unbound.Take(MissingReportedMax)
        let name = _state.View!.Networks[id].Record.Name
        where _attempts.GetValueOrDefault(MirrorStep.KeyOf(id))?.Problem is null && !_state.EngineNamed(name).Any(engine => engine.Driver == EngineNames.Driver)
        select DockerProblems.NetworkMissing.Raise(name, name))
        .Concat(_redefinitions.Values.Select(waiting => waiting.Problem))
        .Concat(_state.Stale.Take(MissingReportedMax).Select(StaleSubnet));

    public bool EngineHas(string name) => _state.EngineNamed(name).Any();

    public void Observe(MeshView view) => _state = _state.With(view);

    /// <summary>False if the view changes only endpoints, as any container start does, and no step is pending.</summary>
    public bool HasRelevantChange(MeshView view) =>
        _state.View is not { } last
        || _attempts.Count + _reported.Count + _losers.Count + _state.Unsettled.Count > 0
        || !ReferenceEquals(view.Bindings, last.Bindings)
        || !ReferenceEquals(view.Withheld, last.Withheld)
        || view.Networks.Count != last.Networks.Count
        || view.Networks.KeysChangedSince(
            last.Networks,
            (former, now) => (former.Closing, former.NameLoses) == (now.Closing, now.NameLoses) && ReferenceEquals(former.Record, now.Record)).Count > 0;

    /// <summary>Takes the complete list of the engine's networks, of all drivers.</summary>
    public void Observe(ImmutableArray<EngineNetwork> networks)
    {
        _reported.Clear();
        _state = _state.With(networks);
    }

    /// <summary>The subnets of other drivers' networks.</summary>
    public EngineSubnets Subnets() => EngineSubnets.Of(_state.Engine.Values);

    public void Appeared(EngineNetwork network) => _state = _state.With(network.Id, network);

    public void Vanished(string engineNetworkId)
    {
        _losers.Remove(engineNetworkId);
        _reported.Remove(engineNetworkId);
        _redefinitions.Remove(engineNetworkId);
        _mirrors.Remove(engineNetworkId);
        if (!_state.Engine.ContainsKey(engineNetworkId))
        {
            return;
        }

        _state = _state.With(engineNetworkId, null);

        // It may have been blocking another network, so retry now.
        foreach (string failed in _attempts.Keys.Where(key => queue.Failures(key) > 0 && !queue.IsRunning(key)))
        {
            queue.Add(failed);
        }
    }

    /// <summary>The engine disconnected: steps in progress are dropped and do not count as failures.</summary>
    public void Interrupt()
    {
        Array.ForEach([.. _attempts.Keys], End);
        _redefinitions.Clear();
    }

    /// <summary>The mesh has kept an announced network back, because it redefines one that is in use.</summary>
    public void Redefines(MirrorStep step, EngineNetwork engine, string reason)
    {
        End(step.Key);
        if (_state.Engine.ContainsKey(engine.Id))
        {
            _redefinitions[engine.Id] = new(Rival(_state.View!, engine)?.Id, DockerProblems.NetworkRedefined.Raise(step.Name, (network: step.Name, error: reason)));
        }
    }

    /// <summary>The steps to begin now. Each is in progress until its result is reported.</summary>
    public ImmutableArray<MirrorStep> Begin(TimeSpan now)
    {
        if (_state.View is null)
        {
            return [];
        }

        _now = now;
        ReviewRedefinitions(_state.View);
        foreach (string key in _attempts.Where(entry => entry.Value.Running is null && entry.Value.Wanted() is null).Select(entry => entry.Key).ToArray())
        {
            End(key);
        }

        ImmutableArray<MirrorStep>.Builder steps = ImmutableArray.CreateBuilder<MirrorStep>();
        foreach ((string key, Func<MirrorStep?> wanted) in Unmatched())
        {
            if (queue.IsFull)
            {
                break;
            }

            Attempt attempt = _attempts.GetValueOrDefault(key) ?? new(wanted);
            if (!queue.CanStart(key, now) || wanted() is not { } step)
            {
                continue;
            }

            _attempts[key] = attempt;
            if (IsBusy(step))
            {
                continue;
            }

            attempt.Running = step;
            queue.Start(key);
            steps.Add(step);
        }
        return steps.ToImmutable();
    }

    public void Succeeded(MirrorStep step)
    {
        End(step.Key);
        switch (step)
        {
            case MirrorStep.Remove { Engine.Id: var id }:
                Vanished(id);
                break;
            case MirrorStep.Discard { Engine.Id: var id }:
                Vanished(id);
                break;
            case MirrorStep.Evict { Engine.Id: var id }:
                Vanished(id);
                break;
            case MirrorStep.Announce { Engine.Id: var id }:
                _reported[id] = _state.View?.Revision ?? 0;
                break;
            case MirrorStep.RegisterIpamOnly { Engine.Id: var id }:
                _reported[id] = _state.View?.Revision ?? 0;
                break;
            case MirrorStep.Rebind { Engine.Id: var id }:
                _reported[id] = _state.View?.Revision ?? 0;
                break;
        }
    }

    /// <summary>The mesh expects a mirror. A user may have created the network while it was asked.</summary>
    /// <returns>Whether the mirror is still to be created.</returns>
    public bool Expected(MirrorStep.Create step)
    {
        if (!_attempts.TryGetValue(step.Key, out Attempt? attempt) || CreationOf(step.Network) is null)
        {
            End(step.Key);
            return false;
        }

        attempt.Sent = step;
        return true;
    }

    /// <summary>Records a created network before a listing or a view shows it.</summary>
    public void Created(MirrorStep.Create step, string engineNetworkId)
    {
        End(step.Key);
        _mirrors[engineNetworkId] = step.Network;
        Appeared(new(
            engineNetworkId, step.Spec.Name, EngineNames.Driver, EngineNames.Driver, step.Spec.Internal,
            step.Spec.Ipv4Subnets, [step.Spec.Gateway, .. step.Spec.Further.Select(part => part.Gateway)],
            ImmutableSortedDictionary<string, string>.Empty, step.Spec.Options, step.Spec.Labels, [])
        {
            EnablesIpv6 = step.Spec.Ipv6Subnet.Length > 0,
        });
    }

    /// <param name="isQuarantined">This host refuses every change, which says nothing about the network.</param>
    public void Failed(MirrorStep step, string reason, TimeSpan now, bool isQuarantined = false)
    {
        if (!isQuarantined
            && step is MirrorStep.Announce { Engine: var loser } && _state.View is { } view && HasLost(view, loser))
        {
            // Another network owns the name or the subnet, so a retry cannot help. The next step discards this one.
            _losers[loser.Id] = reason;
            End(step.Key);
            return;
        }
        // A stale result: the engine may have reconnected and the step been restarted.
        if (!_attempts.TryGetValue(step.Key, out Attempt? attempt) || !ReferenceEquals(attempt.Running, step))
        {
            return;
        }

        if (step is MirrorStep.Remove remove)
        {
            // A container needs it, so it is announced like a user's if it has no binding.
            _mirrors.Remove(remove.Engine.Id);
        }

        attempt.Sent = null;
        attempt.Problem = isQuarantined ? null : step.Failure(reason, ForeignNetworkNamed(step.Name));
        queue.Failed(step.Key, now);
        attempt.Running = null;
    }

    /// <inheritdoc cref="MirrorReport.Lines"/>
    public ImmutableArray<MirrorStatus> Status() => Report().Lines;

    internal MirrorReport Report() => new(
        _state,
        _attempts.Where(entry => entry.Value.Problem is not null).ToImmutableSortedDictionary(entry => entry.Key, entry => entry.Value.Problem!.Message, StringComparer.Ordinal));

    private void End(string key)
    {
        _attempts.Remove(key);
        queue.Remove(key);
    }

    /// <summary>
    /// During a partition, hosts may have created two networks with the same subnet. Docker's pool request carries no network name, so creating both at once could mix
    /// them up. Engines before 25 would also create two networks of one name at once.
    /// </summary>
    private bool IsBusy(MirrorStep step) => step is MirrorStep.Create { Spec: var wanted }
        && _attempts.Values.Any(other => other.Running is MirrorStep.Create create && Collide(create.Spec, wanted));

    private static bool Collide(EngineNetworkSpec one, EngineNetworkSpec other) =>
        one.Name == other.Name
        || one.Ipv4Subnets.Intersect(other.Ipv4Subnets).Any()
        || (one.Ipv6Subnet.Length > 0 && one.Ipv6Subnet == other.Ipv6Subnet);

    /// <summary>The networks that may need a step, by key, each with a function that computes its current step.</summary>
    private IEnumerable<(string Key, Func<MirrorStep?> Wanted)> Unmatched() =>
        _state.Unsettled.Union(_redefinitions.Values.SelectMany(waiting => waiting.Old is { } old ? _state.CopiesOf(old) : []))
            .Select(id => (MirrorStep.KeyOf(id), (Func<MirrorStep?>)(() => StepFor(id))))
            .Concat(_state.Unbound.Select(id => (MirrorStep.KeyOf(id), (Func<MirrorStep?>)(() => CreationOf(id)))));

    private MirrorStep.Create? CreationOf(NetworkId id)
    {
        if (!_state.Unbound.Contains(id) || _state.View!.Withheld.Contains(id))
        {
            return null;
        }

        NetworkView network = _state.View!.Networks[id];
        return _state.HasCopyNamed(network.Record.Name) ? null : new(id, Spec(network));
    }

    /// <summary>A redefinition is over, or has another reason, once the old network has gone.</summary>
    private void ReviewRedefinitions(MeshView view)
    {
        foreach ((string id, Redefinition waiting) in _redefinitions.ToArray())
        {
            if (!_state.Engine.TryGetValue(id, out EngineNetwork? engine)
                || view.Bindings.ContainsKey(id)
                || Rival(view, engine)?.Id != waiting.Old)
            {
                _redefinitions.Remove(id);
            }
        }
    }

    private MirrorStep? StepFor(string engineId) =>
        !_state.Unsettled.Contains(engineId) ? Superseded(engineId)
        : _state.Engine[engineId].Driver == EngineNames.Driver ? StepFor(_state.View!, _state.Engine[engineId])
        : AwaitsView(engineId) ? null
        : new MirrorStep.RegisterIpamOnly(_state.Engine[engineId]);

    /// <summary>Engines before 25 accept a mirror and a redefinition if both are created at once, and then call the name ambiguous.</summary>
    private MirrorStep.Evict? Superseded(string engineId) =>
        _state.Engine.TryGetValue(engineId, out EngineNetwork? engine) && _state.View!.Bindings.TryGetValue(engineId, out NetworkId id)
        && _redefinitions.Values.Any(waiting => waiting.Old == id)
            ? new(engine, $"network {engine.Name} was created on this host with another definition while its old one was being restored", "the old one was removed here")
            : null;

    private bool AwaitsView(string engineId) => _reported.TryGetValue(engineId, out ulong revision) && _state.View!.Revision <= revision;

    private MirrorStep? StepFor(MeshView view, EngineNetwork engine)
    {
        if (_attempts.Values.Any(attempt => attempt.Sent?.Name == engine.Name))
        {
            // Only the engine's answer tells whether this is the mirror or a user's network.
            return null;
        }

        bool isBound = view.Bindings.TryGetValue(engine.Id, out NetworkId id);
        if (isBound && view.Networks.TryGetValue(id, out NetworkView? known))
        {
            return known.Closing ? new MirrorStep.Remove(engine)
                : Evict(view, known, engine);
        }
        if (isBound)
        {
            // The network was deleted before the others knew of this host, so they did not wait for it to close here.
            return view.IsSynced ? new MirrorStep.Remove(engine) : null;
        }
        if (AwaitsView(engine.Id) || _redefinitions.ContainsKey(engine.Id))
        {
            return null;
        }

        if (MarkOf(engine) is { } mark && view.Networks.TryGetValue(mark, out NetworkView? marked) && marked.Closing)
        {
            return new MirrorStep.Remove(engine);
        }
        if (_mirrors.TryGetValue(engine.Id, out NetworkId mirrored)
            && view.Networks.GetValueOrDefault(mirrored) is not { Closing: false })
        {
            // The network was removed while its mirror was being created, and must not be announced as a new one.
            return new MirrorStep.Remove(engine);
        }
        if (_state.OriginalOf(engine) is { } original)
        {
            // The engine may have crashed while removing a network whose removal was refused, and now have both it and the new mirror.
            return _state.CopiesOf(original.Id).All(IsIdleMirror) ? new MirrorStep.Rebind(engine, original.Id)
                : IsSurplus(original, engine, _ => true) ? Twice(engine)
                : null;
        }
        if (Unfit(engine) is { } unfit)
        {
            return new MirrorStep.Discard(engine, unfit);
        }
        return _losers.TryGetValue(engine.Id, out string? reason) && HasLost(view, engine)
            ? new MirrorStep.Discard(engine, reason)
            : new MirrorStep.Announce(engine);
    }

    private MirrorStep.Evict? Evict(MeshView view, NetworkView network, EngineNetwork engine)
    {
        if (network.Record.Name != engine.Name)
        {
            return new(
                engine,
                $"network {engine.Name} was created on this host with the subnet {string.Join(", ", network.Record.Ipv4Texts)} while network "
                    + $"{network.Record.Name}, which has that subnet, was being created here",
                "use another subnet");
        }

        if (network.NameLoses && !network.Endpoints.Values.Any(endpoint => endpoint.Owner == view.Self))
        {
            return new(
                engine, $"network {engine.Name} was created on two hosts at once", "this host had no containers on its copy and now uses the other one")
            {
                HasLostName = true,
            };
        }

        // The engine may complete a creation that timed out here, after a retry has succeeded.
        return IsSurplus(network, engine, other => !other.Attachments.IsEmpty || IsPreferred(other.Id, engine.Id))
            ? Twice(engine)
            : null;
    }

    /// <summary>Docker has given the id of a user's network to that user, so the mirror gives way.</summary>
    private bool IsPreferred(string one, string other) => _mirrors.ContainsKey(one) == _mirrors.ContainsKey(other)
        ? string.CompareOrdinal(one, other) < 0
        : _mirrors.ContainsKey(other);

    private bool IsIdleMirror(string engineId) =>
        _mirrors.ContainsKey(engineId) && _state.Engine.GetValueOrDefault(engineId) is { Attachments.IsEmpty: true };

    private Problem StaleSubnet(string engineId)
    {
        EngineNetwork engine = _state.Engine[engineId];
        string subnets = _state.View!.Networks[_state.View.Bindings[engineId]].Record.Subnets;
        string shown = string.Join(", ", engine.Subnets);
        return DockerProblems.StaleSubnet.Raise(engine.Name, (network: engine.Name, subnets, shown));
    }

    /// <summary>True if it has no containers and the mesh knows another copy that <paramref name="stays"/>.</summary>
    private bool IsSurplus(NetworkView network, EngineNetwork engine, Func<EngineNetwork, bool> stays) =>
        sabotage != Sabotage.MirrorTwice
        && engine.Attachments.IsEmpty
        && _state.CopiesOf(network.Id).Any(id => id != engine.Id && _state.Engine.TryGetValue(id, out EngineNetwork? other) && stays(other));

    private static MirrorStep.Evict Twice(EngineNetwork engine) =>
        new(engine, $"network {engine.Name} existed twice in Docker on this host", "the one without containers was removed");

    private EngineNetwork? ForeignNetworkNamed(string name) => _state.EngineNamed(name).FirstOrDefault(network => network.Driver != EngineNames.Driver);

    /// <param name="Old">The network that has its name.</param>
    private sealed record Redefinition(NetworkId? Old, Problem Problem);

    private sealed class Attempt(Func<MirrorStep?> wanted)
    {
        /// <summary>The step that its network needs now, if any.</summary>
        public Func<MirrorStep?> Wanted { get; } = wanted;

        public MirrorStep? Running { get; set; }

        /// <summary>The creation that the engine is working on.</summary>
        public MirrorStep.Create? Sent { get; set; }

        public Problem? Problem { get; set; }
    }
}
