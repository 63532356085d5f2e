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
    : RequestActor(options.Timeout)
{
    private readonly LabelTarget _container = container;
    private readonly Task<StartingProcess> _process = process?.Result ?? Task.FromResult(new StartingProcess(0));
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly List<string> _problems = [];
    private readonly List<EndpointBound> _created = [];
    private MeshView? _view;
    private EngineContainerDetails? _details;
    private string _hostname = "";
    private int _processId;
    private bool _hasEnded;

    private LabelRequest Request => _container.Request;

    private string? ResolverFile =>
        _container.HasEngineResolver ? null : _details is { ResolverFile.Length: > 0 } details ? details.ResolverFile : description.ResolverFile(_container.Id);

    protected override void PostStop() => process?.Dispose();

    /// <summary>
    /// Waits for the process first, because the endpoints need the hostname as an alias. Docker 20.10 and 26 write the hostname file after they report the start's
    /// first event, but before they create the process.
    /// </summary>
    protected override void Begin()
    {
        _process.PipeTo(NextReply);
        Await<StartingProcess>("the container's process", _ => CreateEndpoints(), _ => CreateEndpoints());
    }

    protected override void Fail(string reason) => End(reason);

    private void CreateEndpoints() => Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view =>
    {
        _view = view;
        WithFiles(() => _hostname = processes.ReadHostname(description.RootDirectory, _container.Id));
        if (Misplaced() is { } address)
        {
            Fail($"address {address} of the label {EngineNames.AddressLabel} is in none of its networks {Request.NetworkName}");
        }
        else
        {
            Create(0);
        }
    });

    /// <summary>A failure on one network does not keep the container off the others.</summary>
    private void Create(int index)
    {
        if (index < Request.Networks.Length)
        {
            Ask<EndpointBound>(
                mesh.Mesh,
                AttachRequest(index),
                created =>
                {
                    _created.Add(created);
                    Create(index + 1);
                },
                reason =>
                {
                    _problems.Add(reason);
                    Create(index + 1);
                });
        }
        else if (_created.Count == 0)
        {
            Fail(string.Join("; ", _problems));
        }
        else if (_process is { IsCompletedSuccessfully: true, Result: var found })
        {
            OnProcess(found);
        }
        else
        {
            Inspect(AttachInspected);
        }
    }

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

    private NetworkView? Named(string name) => _view!.Networks.Values.OpenByName(name);

    private void OnProcess(StartingProcess found)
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

        if (found.Id == 0)
        {
            Inspect(AttachInspected);
        }
        else
        {
            Attach(found.Id, 0, _ => Inspect(AttachInspected));
        }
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

    /// <summary>Resumes the process first, because the inspection waits for the start to finish.</summary>
    private void Inspect(Action then)
    {
        ResumeProcess();
        engine.InspectContainerAsync(_container.Id, CancellationToken.None).PipeTo(NextReply, success: details => new Inspected(details));
        Await<Inspected>("the engine", inspected =>
        {
            _details = inspected.Details;
            if (_details is not { Running: true })
            {
                _hasEnded = true;
                Fail($"container {_container.Name} is no longer running");
            }
            else
            {
                then();
            }
        });
    }

    private void AttachInspected() => Attach(_details!.ProcessId, 0, Fail);

    private void Attach(int processId, int index, Action<string> otherwise)
    {
        _processId = processId;
        if (index == _created.Count)
        {
            Announce(() => Connect(() => Announce(() => Serve(0))));
            return;
        }

        (NetworkId network, EndpointId endpoint, uint address, MacAddress mac) = _created[index];
        Ask<LinkReady>(
            mesh.Driver, new AttachLink(network, new(endpoint, address, mac), processId), _ => Attach(processId, index + 1, otherwise), otherwise);
    }

    /// <summary>Sets up one egress for all networks, on the first that is not internal. A port conflict loses the published ports but not egress.</summary>
    private void Connect(Action then)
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

            then();
            return;
        }

        Connect(first, published.Ports, then, reason =>
        {
            if (published.Ports.IsEmpty)
            {
                _problems.Add($"the container has no egress: {reason}");
                then();
                return;
            }

            string repair = ShellCommand.Of(
                $"free the port, or 'docker rm -f {_container.Name}' and create it again with another");
            Action withoutPorts = () =>
            {
                _problems.Add($"its ports are not published: {reason}: {repair}");
                then();
            };
            Connect(first, [], withoutPorts, _ =>
            {
                _problems.Add($"the container has no egress: {reason}");
                then();
            });
        });
    }

    private void Connect(EndpointBound first, ImmutableArray<PublishedPort> ports, Action then, Action<string> otherwise)
    {
        ConnectGatewayBridge request = new(first.Endpoint, _container.Id, _processId, ports)
        {
            Nat = NatEndpoint.Of(_view!, first),
        };
        Ask<Acknowledged>(mesh.Gateway, request, _ => then(), otherwise);
    }

    private void Announce(Action then) => AskJoinHooks(
        mesh,
        view => new(
            view,
            [.. _created.Select(one => one.Endpoint)],
            FindSandbox(),
            Request.Labels,
            UsesOwnGateway: true),
        then);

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

    private bool IsInternal(NetworkId network) => _view!.Networks.TryGetValue(network, out NetworkView? known) && known.Record.Internal;

    private void Serve(int index)
    {
        if (index == _created.Count)
        {
            Complete();
            return;
        }

        Ask<Acknowledged>(
            mesh.Names,
            new ServeSandbox(_created[index].Endpoint),
            _ => Serve(index + 1),
            reason =>
            {
                _problems.Add(reason);
                Serve(index + 1);
            });
    }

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

    private void Complete()
    {
        AddOwnHost();

        // A dockerd that is starting answers only after all its containers run. The attach is repeated then.
        if (_details is not null || _container.IsFromFile)
        {
            ResumeProcess();
            End(string.Join("; ", _problems.Distinct()));
            return;
        }

        string? assumed = ResolverFile;
        Inspect(() =>
        {
            // Only the inspection shows whether another file is mounted over the engine's resolv.conf.
            Action next = ResolverFile == assumed ? Complete : () => Announce(() => Serve(0));
            if (_details!.Ports.IsEmpty || !_container.IsBare)
            {
                next();
            }
            else
            {
                Connect(next);
            }
        });
    }

    private void End(string error)
    {
        foreach (EndpointBound created in _created)
        {
            _log.Info(
                "endpoint {0}: container {1} has {2} in network {3}, by its label",
                created.Endpoint.ToShortString(), new About(null, created.NetworkName, _container.Name).Says(_container.Name), created.AddressText,
                created.Network.ToShortString());
        }

        Context.Parent.Tell(new AttachDone(_container.Id, string.Join(',', _created.Select(created => created.AddressText)), error)
        {
            HasEnded = _hasEnded,
            ProcessId = _details?.ProcessId ?? _processId,
        });
        Finish();
    }

    private sealed record Inspected(EngineContainerDetails? Details);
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
