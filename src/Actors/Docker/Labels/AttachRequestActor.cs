using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>
/// Attaches one labelled container: endpoints and addresses, interfaces, egress, DNS. A starting container's process is found before the engine reports it, and is held
/// until all of that is ready; ports are published after the inspection. Every step is idempotent, across retries and daemon restarts.
/// </summary>
/// <param name="process">The search for a starting container's process; null if it is already running.</param>
internal sealed class AttachRequestActor(
    IEngine engine, IContainerProcesses processes, EngineDescription description, MeshActors mesh, DockerOptions options, LabelTarget container, ProcessSearch? process)
    : ConnectionRequestActor(mesh, options.Timeout)
{
    private readonly LabelTarget _container = container;
    private readonly Task<StartingProcess> _process = process?.Result ?? Task.FromResult(new StartingProcess(0));
    private readonly List<string> _problems = [];
    private readonly List<EndpointBound> _created = [];
    private EngineContainerDetails? _details;
    private string _hostname = "";
    private int _processId;
    private bool _hasEnded;

    private LabelRequest Request => _container.Request;

    private string? ResolverFile =>
        _container.HasEngineResolver ? null : _details is { ResolverFile.Length: > 0 } details ? details.ResolverFile : description.ResolverFile(_container.Id);

    protected override void PostStop() => process?.Dispose();

    protected override IEnumerable<Step> Steps()
    {
        // The endpoints need the hostname as an alias. Docker 20.10 and 26 write its file after they report the
        // start's first event, but before they create the process.
        yield return TryAwait("the container's process", _process, out Answer<StartingProcess> _);
        yield return ReadView();
        WithFiles(() => _hostname = processes.ReadHostname(description.RootDirectory, _container.Id));
        yield return Sequence(CreateEndpoints());
        yield return Sequence(AttachLinks());
        yield return AskHooks();
        yield return Sequence(ConnectGateway());
        yield return Sequence(Serve());

        // A dockerd that is starting answers only after all its containers run. The attach is repeated then.
        if (_details is null && !_container.IsFromFile)
        {
            yield return Sequence(CompleteByInspection());
        }

        ResumeProcess();
        Report(string.Join("; ", _problems.Distinct()));
    }

    protected override ContainerJoining Joining() =>
        new(View, [.. _created.Select(one => one.Endpoint)], FindSandbox(), Request.Labels, UsesOwnGateway: true);

    protected override void Fail(string reason)
    {
        Report(reason);
        Finish();
    }

    /// <summary>A failure on one network does not keep the container off the others.</summary>
    private IEnumerable<Step> CreateEndpoints()
    {
        if (Misplaced() is { } address)
        {
            yield return Abort(
                $"address {address} of the label {EngineNames.AddressLabel} is in none of its networks {Request.NetworkName}");
        }

        for (int index = 0; index < Request.Networks.Length; index++)
        {
            yield return TryAsk(Mesh.Mesh, AttachRequest(index), out Answer<EndpointBound> created);
            if (created.Error is { } refusal)
            {
                _problems.Add(refusal);
            }
            else
            {
                _created.Add(created.Value);
            }
        }

        if (_created.Count == 0)
        {
            yield return Abort(string.Join("; ", _problems));
        }
    }

    /// <summary>Uses the held process or, failing that, the one that the engine reports after the start.</summary>
    private IEnumerable<Step> AttachLinks()
    {
        _processId = _process.IsCompletedSuccessfully ? CheckHold(_process.Result) : 0;
        bool isAttached = _processId != 0;
        foreach (EndpointBound created in _created.TakeWhile(_ => isAttached))
        {
            yield return TryAsk(Mesh.Driver, LinkRequest(created), out Answer<LinkReady> link);
            isAttached = link.Error is null;
        }

        if (isAttached)
        {
            yield break;
        }

        yield return Sequence(Inspect());
        _processId = _details!.ProcessId;
        foreach (EndpointBound created in _created)
        {
            yield return Ask<LinkReady>(Mesh.Driver, LinkRequest(created), out _);
        }
    }

    /// <summary>Sets up one egress for all networks, on the first that is not internal. A port conflict loses the published ports but not egress.</summary>
    private IEnumerable<Step> ConnectGateway()
    {
        PublishedPorts published = PublishedPorts.Read(
            [.. _container.IsBare ? _details?.Ports ?? [] : [], .. Request.Ports], description.DefaultBinding);
        _problems.AddRange(published.Errors);
        if (_created.FirstOrDefault(created => !IsInternal(created.Network)) is not { } first)
        {
            if (!Request.Ports.IsEmpty)
            {
                _problems.Add($"the label {EngineNames.PublishLabel} does nothing on an internal network, which is unreachable from outside: remove the label");
            }

            yield break;
        }

        ConnectGatewayBridge request = new(first.Endpoint, _container.Id, _processId, published.Ports)
        {
            Nat = NatEndpoint.Of(View, first),
        };
        yield return TryAsk(Mesh.Gateway, request, out Answer<Acknowledged> connected);
        if (connected.Error is not { } reason)
        {
            yield break;
        }

        if (!published.Ports.IsEmpty)
        {
            yield return TryAsk(Mesh.Gateway, request with { Ports = [] }, out connected);
        }

        string repair = ShellCommand.Of(
            $"free the port, or 'docker rm -f {_container.Name}' and create it again with another");
        _problems.Add(connected.Error is null
            ? $"its ports are not published: {reason}: {repair}"
            : $"the container has no egress: {reason}");
    }

    /// <summary>Applies the hooks' rules to the container's links, and gives it DNS and its own name.</summary>
    private IEnumerable<Step> Serve()
    {
        yield return AskHooks();
        foreach (EndpointBound created in _created)
        {
            yield return TryAsk(Mesh.Names, new ServeSandbox(created.Endpoint), out Answer<Acknowledged> served);
            _problems.AddRange(served.Error is { } refusal ? [refusal] : []);
        }

        AddOwnHost();
    }

    /// <summary>Only the inspection has the ports, and shows a file that is mounted over resolv.conf.</summary>
    private IEnumerable<Step> CompleteByInspection()
    {
        string? assumed = ResolverFile;
        yield return Sequence(Inspect());
        if (_container.IsBare && !_details!.Ports.IsEmpty)
        {
            yield return Sequence(ConnectGateway());
        }

        if (ResolverFile == assumed)
        {
            AddOwnHost();
        }
        else
        {
            yield return Sequence(Serve());
        }
    }

    /// <summary>Resumes the process first, because the inspection waits for the start to finish.</summary>
    private IEnumerable<Step> Inspect()
    {
        ResumeProcess();
        Task<EngineContainerDetails?> inspection = engine.InspectContainerAsync(_container.Id, CancellationToken.None);
        yield return TryAwait("the engine", inspection, out Answer<EngineContainerDetails?> inspected);
        _details = inspected.Value;
        if (_details is not { Running: true })
        {
            _hasEnded = inspected.Error is null;
            yield return Abort(inspected.Error ?? $"container {_container.Name} is no longer running");
        }
    }

    private AttachLink LinkRequest(EndpointBound created) =>
        new(created.Network, new(created.Endpoint, created.Address, created.Mac), _processId);

    private AttachContainer AttachRequest(int index) => new(
        Request.Networks[index],
        _container.Endpoints[index],
        _container.Name,
        _container.Id,
        EndpointDescription.Names(_container.Name, _container.Id, [.. Request.Aliases, _hostname]),
        AddressIn(Request.Networks[index]),
        index < Request.Macs.Length ? Request.Macs[index] : null)
    {
        IsNameGenerated = _container.IsNameGenerated,
        IsJob = ComposeJob.IsJob(Request.Labels),
        Allow = EffectiveLabels.PolicyOf(Request.Labels, Named(Request.Networks[index])?.Record),
        // Neither a proxy nor the clients of a shared name may use the container before its health is known.
        Health = Request.Aliases.IsEmpty && LabelSelection.Of(Request.Labels, options.LabelPrefixes).Replicated.IsEmpty
            ? EndpointHealth.None
            : EndpointHealth.Joining,
    };

    private uint? AddressIn(string network) => Named(network) is { } known
        ? Request.Addresses.Select(known.Record.HolderOf).FirstOrDefault(address => address is not null)
        : null;

    private IPAddress? Misplaced()
    {
        NetworkView[] known = [.. Request.Networks.Select(Named).OfType<NetworkView>()];
        return known.Length == Request.Networks.Length
            ? Request.Addresses.FirstOrDefault(address => !known.Any(network => network.Record.HolderOf(address) is not null))
            : null;
    }

    private NetworkView? Named(string name) => View.Networks.Values.OpenByName(name);

    /// <returns>The id of the process; 0 if none was found.</returns>
    private int CheckHold(StartingProcess found)
    {
        if (found.Error.Length != 0)
        {
            WarnRanEarly($"it could not be paused during its start ({found.Error})");
        }
        else if (found.HasRun && !description.IsPodman)
        {
            // Podman reports nearly every start too late, as the manual says.
            WarnRanEarly("its program had already begun when the daemon found it");
        }

        return found.Id;
    }

    private void WarnRanEarly(string why) =>
        Context.System.EventStream.Publish(new Notice(LabelProblems.RanEarly.Raise(_container.Name, (container: _container.Name, reason: why))));

    private void ResumeProcess()
    {
        if (_details is null
            && _process is { IsCompletedSuccessfully: true, Result.HasResumed: { } hasResumed } && hasResumed())
        {
            WarnRanEarly("attaching it took longer than driver.start-timeout");
        }

        process?.Dispose();
    }

    private NameSandbox FindSandbox()
    {
        string? file = ResolverFile;

        // A plugin network serves DNS in the same sandbox, and identifies it by Docker's path.
        bool hasDockerSandbox = !_container.IsBare && _details is { SandboxPath.Length: > 0 };
        string path = hasDockerSandbox ? _details!.SandboxPath : $"/proc/{_processId}/ns/net";
        return new(path, _container.HasEngineResolver, file)
        {
            IsResolverFileForeign = file is not null && !EngineDescription.IsOwnResolverFile(file, _container.Id),
        };
    }

    private bool IsInternal(NetworkId network) => View.Networks.TryGetValue(network, out NetworkView? known) && known.Record.Internal;

    /// <summary>
    /// Docker lists a container in its own hosts file only if it gave it an address. This runs again after the inspection, which reports the domain. By then Docker 26
    /// and later may have rewritten the file, just before the first instruction; until the line is back, DNS answers for the hostname.
    /// </summary>
    private void AddOwnHost()
    {
        HostsEntry entry = new(_created[0].AddressText, _details?.Hostname ?? _hostname, _details?.Domainname ?? "");
        if (_container.IsBare && entry.Hostname.Length > 0)
        {
            WithFiles(() => processes.AddHost(description.RootDirectory, _container.Id, entry));
        }
    }

    private void WithFiles(Action action)
    {
        try
        {
            action();
        }
        catch (IOException failure)
        {
            Context.System.EventStream.Publish(new Notice(ContainerProblems.HostsFileUnwritable.Raise(_container.Name, (container: _container.Name, reason: failure.Message))));
        }
    }

    private void Report(string error)
    {
        _created.ForEach(created => LogAddress(created, _container.Name, ", by its label"));
        Context.Parent.Tell(new AttachDone(_container.Id, string.Join(',', _created.Select(created => created.AddressText)), error)
        {
            HasEnded = _hasEnded,
            ProcessId = _details?.ProcessId ?? _processId,
        });
    }
}

/// <param name="Address">The container's addresses; empty if it got none.</param>
/// <param name="Error">Why the attach failed or is incomplete; empty on success.</param>
internal sealed record AttachDone(string ContainerId, string Address, string Error)
{
    /// <summary>The engine says that the container does not run.</summary>
    public bool HasEnded { get; init; }

    /// <summary>The container's process; 0 if the attach failed before it was known.</summary>
    public int ProcessId { get; init; }
}
