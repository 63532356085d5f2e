using MeshNet.Actors.HostSubnets;
using MeshNet.Protocol.Mesh;
using static MeshNet.Actors.Docker.Mirror.MirroredNetworks;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>
/// Decides what brings the engine's networks in line with the mesh's (R15): each open network of the mesh has one network in the
/// engine, each network of our driver in the engine is known to the mesh, closed ones are gone. Level-triggered: it compares
/// what is with what should be, whatever happened before, and a network that cannot be brought in line holds up no other.
/// </summary>
/// <remarks>Pure: takes views, lists and results of steps, gives steps.</remarks>
public sealed class NetworkMirror(Retry retry, int stepsMax, Sabotage sabotage = Sabotage.None)
{
    private readonly SortedDictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);

    /// <summary>Users' networks that lost their name to another host's, by engine id, with the mesh's sentence.</summary>
    private readonly SortedDictionary<string, string> _losers = new(StringComparer.Ordinal);

    /// <summary>Networks that the mesh was told of, by engine id, with the view's revision then: a later view shows what came of it.</summary>
    private readonly SortedDictionary<string, ulong> _told = new(StringComparer.Ordinal);

    private MirrorState _state = new();

    /// <summary>When the next step that failed may be tried again; null when none waits.</summary>
    public TimeSpan? NextAttempt => _attempts.Values
        .Where(attempt => attempt.Running is null)
        .Select(attempt => (TimeSpan?)attempt.NotBefore)
        .Min();

    public void Observe(MeshView view) => _state = _state.With(view);

    /// <summary>False where a view brings nothing but endpoints, as with every container anywhere, and nothing is under way.</summary>
    public bool IsMoved(MeshView view) =>
        _state.View is not { } last
        || _attempts.Count + _told.Count + _losers.Count + _state.Unsettled.Count > 0
        || !ReferenceEquals(view.Bindings, last.Bindings)
        || view.Networks.Count != last.Networks.Count
        || view.Networks.KeysChangedSince(
            last.Networks,
            (former, now) => (former.Closing, former.NameLoses) == (now.Closing, now.NameLoses) && ReferenceEquals(former.Record, now.Record)).Count > 0;

    /// <summary>The engine's networks of all drivers, as a whole.</summary>
    public void Observe(ImmutableArray<EngineNetwork> networks)
    {
        _told.Clear();
        _state = _state.With(networks);
    }

    /// <summary>What the engine's networks of other drivers have.</summary>
    public EngineSubnets Subnets() => EngineSubnets.Of(_state.Engine.Values);

    public void Appeared(EngineNetwork network) => _state = _state.With(network.Id, network);

    public void Vanished(string engineNetworkId)
    {
        _losers.Remove(engineNetworkId);
        _told.Remove(engineNetworkId);
        if (!_state.Engine.ContainsKey(engineNetworkId))
        {
            return;
        }

        _state = _state.With(engineNetworkId, null);

        // It may have been what stood in another network's way.
        foreach (Attempt waiting in _attempts.Values)
        {
            waiting.NotBefore = TimeSpan.Zero;
        }
    }

    /// <summary>The engine went away: the steps in progress are lost, and that counts as no failure.</summary>
    public void Interrupt() => _attempts.Clear();

    /// <summary>The steps to begin now. Each is in progress until its result is reported.</summary>
    public ImmutableArray<MirrorStep> Begin(TimeSpan now)
    {
        if (_state.View is null)
        {
            return [];
        }

        foreach (string key in _attempts.Where(entry => entry.Value.Running is null && entry.Value.Wanted() is null).Select(entry => entry.Key).ToArray())
        {
            _attempts.Remove(key);
        }

        ImmutableArray<MirrorStep>.Builder steps = ImmutableArray.CreateBuilder<MirrorStep>();
        int running = _attempts.Values.Count(attempt => attempt.Running is not null);
        foreach ((string key, Func<MirrorStep?> wanted) in Unmatched())
        {
            if (running >= stepsMax)
            {
                break;
            }

            Attempt attempt = _attempts.GetValueOrDefault(key) ?? new(wanted);
            if (attempt.Running is not null || attempt.NotBefore > now || wanted() is not { } step)
            {
                continue;
            }

            _attempts[key] = attempt;
            if (IsSubnetBusy(step))
            {
                continue;
            }

            attempt.Running = step;
            running++;
            steps.Add(step);
        }
        return steps.ToImmutable();
    }

    public void Succeeded(MirrorStep step)
    {
        _attempts.Remove(step.Key);
        switch (step)
        {
            case MirrorStep.Remove { Engine.Id: var id }:
                Vanished(id);
                break;
            case MirrorStep.Discard { Engine.Id: var id }:
                Vanished(id);
                break;
            case MirrorStep.GiveWay { Engine.Id: var id }:
                Vanished(id);
                break;
            case MirrorStep.Announce { Engine.Id: var id }:
                _told[id] = _state.View?.Revision ?? 0;
                break;
            case MirrorStep.Lodge { Engine.Id: var id }:
                _told[id] = _state.View?.Revision ?? 0;
                break;
            case MirrorStep.Rebind { Engine.Id: var id }:
                _told[id] = _state.View?.Revision ?? 0;
                break;
        }
    }

    /// <summary>The engine made the network: it counts as there before the list or the view tell of it.</summary>
    public void Created(MirrorStep.Create step, string engineNetworkId)
    {
        _attempts.Remove(step.Key);
        Appeared(new(
            engineNetworkId, step.Spec.Name, EngineNames.Driver, EngineNames.Driver, step.Spec.Internal,
            step.Spec.Ipv4Subnets, [step.Spec.Gateway, .. step.Spec.Further.Select(part => part.Gateway)],
            ImmutableSortedDictionary<string, string>.Empty, step.Spec.Options, step.Spec.Labels, [])
        {
            EnablesIpv6 = step.Spec.Ipv6Subnet.Length > 0,
        });
    }

    public void Failed(MirrorStep step, string reason, TimeSpan now)
    {
        if (step is MirrorStep.Announce { Engine: var loser } && _state.View is { } view && Rival(view, loser) is not null)
        {
            // Waiting does not fix this: the name has an owner. The next step gives way to it.
            _losers[loser.Id] = reason;
            _attempts.Remove(step.Key);
            return;
        }
        // The engine may have been away meanwhile, and the same have been begun again.
        if (!_attempts.TryGetValue(step.Key, out Attempt? attempt) || !ReferenceEquals(attempt.Running, step))
        {
            return;
        }

        attempt.Failures++;
        attempt.Error = step.Complaint(reason, Namesake(step.Name));
        attempt.NotBefore = now + retry.After(attempt.Failures);
        attempt.Running = null;
    }

    /// <inheritdoc cref="MirrorReport.Lines"/>
    public ImmutableArray<MirrorStatus> Status() => Report().Lines;

    internal MirrorReport Report() => new(
        _state,
        _attempts.Where(entry => entry.Value.Error.Length > 0).ToImmutableSortedDictionary(entry => entry.Key, entry => entry.Value.Error, StringComparer.Ordinal));

    /// <summary>
    /// Hosts that were cut off from each other may have made two networks with one subnet. The engine asks for subnets without a name, so it would get the
    /// one network for the other if both were made at once.
    /// </summary>
    private bool IsSubnetBusy(MirrorStep step) => step is MirrorStep.Create { Spec: var wanted }
        && _attempts.Values.Any(attempt => attempt.Running is MirrorStep.Create { Spec: var running } && running.Ipv4Subnets.Intersect(wanted.Ipv4Subnets).Any());

    /// <summary>What may need a step, by key, each with the way to find the step that it needs now.</summary>
    private IEnumerable<(string Key, Func<MirrorStep?> Wanted)> Unmatched() =>
        _state.Unsettled.Select(id => (MirrorStep.KeyOf(id), (Func<MirrorStep?>)(() => StepFor(id))))
            .Concat(_state.Unbound.Select(id => (MirrorStep.KeyOf(id), (Func<MirrorStep?>)(() => CreationOf(id)))));

    private MirrorStep.Create? CreationOf(NetworkId id)
    {
        if (!_state.Unbound.Contains(id))
        {
            return null;
        }

        NetworkView network = _state.View!.Networks[id];
        bool isThere = _state.EngineNamed(network.Record.Name)
            .Any(engine => engine.Driver == EngineNames.Driver && !_state.View.Bindings.ContainsKey(engine.Id) && IsCopy(engine, network));
        return isThere ? null : new(id, Spec(network));
    }

    private MirrorStep? StepFor(string engineId) =>
        !_state.Unsettled.Contains(engineId) ? null
        : _state.Engine[engineId].Driver == EngineNames.Driver ? StepFor(_state.View!, _state.Engine[engineId])
        : AwaitsView(engineId) ? null
        : new MirrorStep.Lodge(_state.Engine[engineId]);

    private bool AwaitsView(string engineId) => _told.TryGetValue(engineId, out ulong revision) && _state.View!.Revision <= revision;

    private MirrorStep? StepFor(MeshView view, EngineNetwork engine)
    {
        bool isBound = view.Bindings.TryGetValue(engine.Id, out NetworkId id);
        if (isBound && view.Networks.TryGetValue(id, out NetworkView? known))
        {
            return known.Closing ? new MirrorStep.Remove(engine)
                : GiveWay(view, known, engine);
        }
        if (isBound)
        {
            // It ended before the others had heard of this host, and so without waiting for it to close here.
            return view.IsSynced ? new MirrorStep.Remove(engine) : null;
        }
        if (AwaitsView(engine.Id))
        {
            return null;
        }

        if (MarkOf(engine) is { } mark && view.Networks.TryGetValue(mark, out NetworkView? marked) && marked.Closing)
        {
            return new MirrorStep.Remove(engine);
        }
        if (_state.OriginalOf(engine) is { } original)
        {
            // The engine may have died while it removed the network that a refusal kept, and have it beside the copy that was made since.
            return _state.CopiesOf(original.Id).IsEmpty ? new MirrorStep.Rebind(engine, original.Id)
                : IsSurplus(original, engine, _ => true) ? Twice(engine)
                : null;
        }
        if (Unfit(engine) is { } unfit)
        {
            return new MirrorStep.Discard(engine, unfit);
        }
        return _losers.TryGetValue(engine.Id, out string? reason) && Rival(view, engine) is not null
            ? new MirrorStep.Discard(engine, reason)
            : new MirrorStep.Announce(engine);
    }

    private MirrorStep.GiveWay? GiveWay(MeshView view, NetworkView network, EngineNetwork engine)
    {
        if (network.Record.Name != engine.Name)
        {
            return new(
                engine,
                $"network {engine.Name} was made on this host with the subnet {string.Join(", ", network.Record.Ipv4Texts)} at the moment in which network "
                    + $"{network.Record.Name}, whose subnet that is, was being made here",
                "use another subnet");
        }

        if (network.NameLoses && !network.Endpoints.Values.Any(endpoint => endpoint.Owner == view.Self))
        {
            return new(
                engine, $"network {engine.Name} was made on two hosts at once", "this host had no container on its own and now has the other one");
        }

        // The engine may carry out a creation that we have given up waiting for, after another has succeeded.
        return IsSurplus(network, engine, other => !other.Attachments.IsEmpty || string.CompareOrdinal(other.Id, engine.Id) < 0)
            ? Twice(engine)
            : null;
    }

    /// <summary>Without containers, and beside another copy of the network, which the mesh knows and which <paramref name="stays"/>.</summary>
    private bool IsSurplus(NetworkView network, EngineNetwork engine, Func<EngineNetwork, bool> stays) =>
        sabotage != Sabotage.MirrorTwice
        && engine.Attachments.IsEmpty
        && _state.CopiesOf(network.Id).Any(id => id != engine.Id && _state.Engine.TryGetValue(id, out EngineNetwork? other) && stays(other));

    private static MirrorStep.GiveWay Twice(EngineNetwork engine) =>
        new(engine, $"network {engine.Name} was in this host's engine twice", "the one without containers was removed");

    private EngineNetwork? Namesake(string name) => _state.EngineNamed(name).FirstOrDefault(network => network.Driver != EngineNames.Driver);

    private sealed class Attempt(Func<MirrorStep?> wanted)
    {
        /// <summary>The step that its network needs now, if any.</summary>
        public Func<MirrorStep?> Wanted { get; } = wanted;

        public MirrorStep? Running { get; set; }

        public int Failures { get; set; }

        public TimeSpan NotBefore { get; set; }

        public string Error { get; set; } = "";
    }
}
