namespace MeshNet.Actors.Docker.Labels;

/// <summary>How it hears that a container starts, or has ended.</summary>
internal sealed partial class LabelsActor
{
    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerCreated:
                LookUp(id, StartPhase.None);
                break;
            case EngineEventKind.ContainerRenamed:
                _starts.Forget(id);
                break;
            case EngineEventKind.NetworkConnected when happened.Driver == EngineNames.NoneDriver:
                Recall(id, StartPhase.Connected);
                break;
            case EngineEventKind.ContainerPrepared:
                OnStarting(id);
                break;
            case EngineEventKind.ContainerStarted
                when !_containers.TryGetValue(id, out LabelledContainer? known) || known.State == LabelState.Releasing:
                Recall(id, StartPhase.Started);
                break;
            case EngineEventKind.ContainerDied or EngineEventKind.ContainerDestroyed when _containers.TryGetValue(id, out LabelledContainer? ended):
                // Short runs can follow each other faster than a release takes: the run that waited for it is over too.
                ended.Again = false;
                _starts.LetGo(id);
                Release(ended);
                break;
        }
    }

    /// <summary>Comes some 70 ms before the first instruction. What has not ended yet, as far as is known here, did not start again.</summary>
    private void OnStarting(string id)
    {
        if (!_containers.TryGetValue(id, out LabelledContainer? known))
        {
            Recall(id, StartPhase.Begun);
        }
        else if (known.State == LabelState.Releasing)
        {
            Restarts(known);
        }
    }

    /// <summary>Goes on at once where the labels are known already.</summary>
    private void Recall(string id, StartPhase phase)
    {
        if (!_starts.TryGet(id, out LabelTarget? target))
        {
            LookUp(id, phase);
        }
        else if (target is not null)
        {
            OnTarget(target, phase);
        }
    }

    /// <summary>The event does not tell the labels, and the list does, without waiting for the container's lock.</summary>
    private void LookUp(string id, StartPhase phase) => Await(
        _engine.FindContainerAsync(id, CancellationToken.None), container => new Seen(id, container, phase), _ => new Unseen(id));

    private void OnUnseen(Unseen unseen)
    {
        _starts.LetGo(unseen.Id);
        Context.Parent.Tell(new ListingWanted());
    }

    private void OnSeen(Seen seen)
    {
        if (seen.Container is null)
        {
            _starts.Forget(seen.Id);
        }
        else if (_starts.Learn(seen.Container) is { } target && seen.Phase != StartPhase.None)
        {
            OnTarget(target, seen.Phase);
        }
    }

    private void OnTarget(LabelTarget target, StartPhase phase)
    {
        // Docker numbers the interfaces of one that it gives networks itself: ours come after them.
        if (phase == StartPhase.Begun && !target.IsBare)
        {
            return;
        }

        if (!_containers.TryGetValue(target.Id, out LabelledContainer? known))
        {
            known = new(target);
            _containers.Add(target.Id, known);
            Attach(known, starting: phase != StartPhase.Started);
        }
        else if (known.State == LabelState.Releasing)
        {
            Restarts(known);
        }
        else if (phase == StartPhase.Connected && known.State is LabelState.Attached or LabelState.Failed)
        {
            // It starts, so what is known of it belongs to an earlier run whose end was missed.
            known.Again = true;
            Release(known);
        }
        Tell();
    }

    /// <summary>It starts while what it had is being released.</summary>
    private void Restarts(LabelledContainer known)
    {
        known.Again = true;
        if (known.Target.IsBare)
        {
            _starts.Begin(known.Id);
        }
    }

    private sealed record Starting(string Id);

    private sealed record Seen(string Id, EngineContainer? Container, StartPhase Phase);

    private sealed record Unseen(string Id);
}
