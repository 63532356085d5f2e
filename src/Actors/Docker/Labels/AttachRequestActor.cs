using MeshNet.Actors.Docker.Describe;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>
/// Attaches one labelled container: endpoints and addresses, their interfaces, the way out, the names. While the container starts, its
/// process is found before the engine tells it, and held until all is there; the ports follow with the engine's word.
/// Every step finds what an earlier attempt, or an earlier life of the daemon, has made.
/// </summary>
/// <param name="process">The search for the process of a container that starts; null for one that runs.</param>
/// <param name="resolverFile">Where its resolv.conf lies unless the engine says otherwise; null when it has none.</param>
internal sealed class AttachRequestActor(
    IEngine engine, MeshActors mesh, TimeSpan timeout, LabelTarget container, Task<StartingProcess>? process, string? resolverFile)
    : RequestActor(timeout)
{
    private readonly LabelTarget _container = container;
    private readonly Task<StartingProcess> _process = process ?? Task.FromResult(new StartingProcess(0));
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly List<string> _problems = [];
    private readonly List<EndpointBound> _created = [];
    private MeshView? _view;
    private EngineContainerDetails? _details;
    private int _processId;
    private bool _hasEnded;

    private LabelRequest Request => _container.Request;

    private string? ResolverFile =>
        _container.HasEngineResolver ? null : _details is { ResolverFile.Length: > 0 } details ? details.ResolverFile : resolverFile;

    protected override void PostStop() => Starts.LetGo(_process);

    protected override void Begin() => Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view =>
    {
        _view = view;
        if (Misplaced() is { } address)
        {
            Fail($"address {address} of the label {EngineNames.AddressLabel} is in none of its networks {Request.NetworkName}");
        }
        else
        {
            Create(0);
        }
    });

    protected override void Fail(string reason) => End(reason);

    /// <summary>What one network refuses is no reason to leave out the others.</summary>
    private void Create(int index)
    {
        if (index < Request.Networks.Length)
        {
            Ask<EndpointBound>(
                mesh.Mesh,
                Question(index),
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
        else
        {
            _process.PipeTo(NextReply);
            Await<StartingProcess>("the container's process", OnProcess, _ => Inspect(AttachInspected));
        }
    }

    private AttachContainer Question(int index) => new(
        Request.Networks[index],
        _container.Endpoints[index],
        _container.Name,
        _container.Id,
        EndpointDescription.Names(_container.Name, _container.Id, Request.Aliases),
        AddressIn(Request.Networks[index]),
        index < Request.Macs.Length ? Request.Macs[index] : null);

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
            TellThatItRan($"it cannot be held while it starts ({found.Error})");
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

    private void TellThatItRan(string why) =>
        Context.System.EventStream.Publish(new Notice($"container {_container.Name} may have run a moment without its network: {why}"));

    /// <summary>The engine's word is the last: it waits for the end of the start, and the start waits for the process that is held.</summary>
    private void Inspect(Action then)
    {
        if (_process is { IsCompletedSuccessfully: true, Result.HasGoneOn: { } hasGoneOn } && hasGoneOn())
        {
            TellThatItRan("that took longer than driver.start-patience");
        }

        Starts.LetGo(_process);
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

    private void Attach(int process, int index, Action<string> otherwise)
    {
        _processId = process;
        if (index == _created.Count)
        {
            Connect(() => Serve(0));
            return;
        }

        (NetworkId network, EndpointId endpoint, uint address, MacAddress mac) = _created[index];
        Ask<LinkReady>(
            mesh.Driver, new AttachLink(network, new(endpoint, address, mac), process), _ => Attach(process, index + 1, otherwise), otherwise);
    }

    /// <summary>One way out for all networks, over the first that has one. A port that is taken costs the port, not the way.</summary>
    private void Connect(Action then)
    {
        PublishedPorts published = PublishedPorts.Read([.. _container.IsBare ? _details?.Ports ?? [] : [], .. Request.Ports]);
        _problems.AddRange(published.Errors);
        if (_created.FirstOrDefault(created => !IsInternal(created.Network)) is not { } first)
        {
            if (!Request.Ports.IsEmpty)
            {
                _problems.Add($"the label {EngineNames.PublishLabel} does nothing on an internal network, which nothing outside reaches: leave it out");
            }

            then();
            return;
        }

        Connect(first.Endpoint, published.Ports, then, reason =>
        {
            if (published.Ports.IsEmpty)
            {
                _problems.Add(reason);
                then();
                return;
            }

            string why = reason.StartsWith(OwnGatewayActor.NoEgress, StringComparison.Ordinal) ? reason[OwnGatewayActor.NoEgress.Length..] : reason;
            string repair = $"free the port, or 'docker rm -f {_container.Name}' and create it again with another";
            Action withoutPorts = () =>
            {
                _problems.Add($"its ports are not published: {why}: {repair}");
                then();
            };
            Connect(first.Endpoint, [], withoutPorts, _ =>
            {
                _problems.Add(reason);
                then();
            });
        });
    }

    private void Connect(EndpointId endpoint, ImmutableArray<PublishedPort> ports, Action then, Action<string> otherwise) => Ask<Acknowledged>(
        mesh.Gateway, new ConnectGatewayBridge(endpoint, _container.Id, _processId, ports), _ => then(), otherwise);

    private bool IsInternal(NetworkId network) => _view!.Networks.TryGetValue(network, out NetworkView? known) && known.Record.Internal;

    private void Serve(int index)
    {
        if (index == _created.Count)
        {
            Complete();
            return;
        }

        string? file = ResolverFile;
        bool isBeside = !_container.IsBare && _details is { SandboxPath.Length: > 0 };
        Ask<Acknowledged>(
            mesh.Names,
            new ServeSandbox(
                _created[index].Endpoint,
                _created[index].Network,
                // A network of the plugin's has its names in the same sandbox, and knows it by this file.
                isBeside ? _details!.SandboxPath : $"/proc/{_processId}/ns/net",
                _container.HasEngineResolver,
                file)
            {
                IsResolverFileForeign = file is not null && !EngineDescription.IsOwnResolverFile(file, _container.Id),
            },
            _ => Serve(index + 1),
            reason =>
            {
                _problems.Add(reason);
                Serve(index + 1);
            });
    }

    private void Complete()
    {
        if (_details is not null)
        {
            End(string.Join("; ", _problems.Distinct()));
            return;
        }

        string? assumed = ResolverFile;
        Inspect(() =>
        {
            // Only now does it show that another file is mounted over the engine's.
            Action next = ResolverFile == assumed ? Complete : () => Serve(0);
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
                created.Endpoint.ToShortString(), _container.Name, created.AddressText, created.Network.ToShortString());
        }

        Context.Parent.Tell(new AttachDone(_container.Id, string.Join(',', _created.Select(created => created.AddressText)), error)
        {
            HasEnded = _hasEnded,
        });
        Finish();
    }

    private sealed record Inspected(EngineContainerDetails? Details);
}

/// <param name="Address">Those that it has; empty when it got none.</param>
/// <param name="Error">Why it could not be attached, or what it lacks, as a sentence; empty when all is well.</param>
internal sealed record AttachDone(string ContainerId, string Address, string Error)
{
    /// <summary>The engine says that the container does not run.</summary>
    public bool HasEnded { get; init; }
}
