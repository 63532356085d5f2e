namespace MeshNet.Simulation.Docker;

/// <summary>A container of one engine, with one endpoint on one of our networks.</summary>
internal sealed class Container(
    string id, string name, string networkName, string engineNetworkId, uint? wantedAddress, bool restartsAlways)
{
    /// <summary>The label that stands for a volume, with its path.</summary>
    public const string Volume = "volume";

    /// <summary>One for each who waits: of several continuations of one task the runtime gives some to its thread pool, out of virtual time.</summary>
    private readonly Queue<TaskCompletionSource> _waiting = [];

    public string Id { get; } = id;

    public string Name { get; } = name;

    public string NetworkName { get; } = networkName;

    /// <summary>The engine starts it on this network and on no other, until it is connected anew.</summary>
    public string EngineNetworkId { get; set; } = engineNetworkId;

    public uint? WantedAddress { get; } = wantedAddress;

    public bool RestartsAlways { get; } = restartsAlways;

    public ImmutableSortedDictionary<string, string> Labels { get; set; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Compose gives a container its service's name.</summary>
    public string[] Aliases => Labels.TryGetValue(ContainerLabels.ComposeService, out string? name) ? [name] : [];

    /// <summary>Docker's 64 digits; empty while the container has no endpoint.</summary>
    public string EngineEndpointId { get; set; } = "";

    public EndpointId Endpoint => EndpointId.Parse(EngineEndpointId);

    public uint? Address { get; set; }

    /// <summary>Its process in the host's numbering, 0 while it does not run.</summary>
    public int ProcessId { get; set; }

    public string StartError { get; set; } = "";

    /// <summary>It has exited, and its restart policy is starting it again.</summary>
    public bool IsRestarting { get; set; }

    /// <summary>Any start through the API resets it, and so does dockerd's own start.</summary>
    public int RestartCount { get; set; }

    /// <summary>A user has tried to start it since Docker last did, and has got any error.</summary>
    public bool IsLeftToUser { get; set; }

    /// <summary>It has run once: from then on Docker's restart policy holds for it.</summary>
    public bool HasRun { get; set; }

    /// <summary>Docker 29 has dropped its network, and would start it with only a loopback interface.</summary>
    public bool HasLostNetwork { get; set; }

    /// <summary>It was disconnected while it ran.</summary>
    public bool IsDisconnected { get; set; }

    public bool IsRunning => ProcessId != 0;

    public string SandboxPath => $"/run/docker/netns/{Id[..12]}";

    public bool IsLocked { get; private set; }

    /// <summary>Ends when whoever holds the container's lock has let go.</summary>
    public async Task UnlockedAsync()
    {
        while (IsLocked)
        {
            TaskCompletionSource turn = new();
            _waiting.Enqueue(turn);
            await turn.Task;
        }
    }

    public void Lock() => IsLocked = true;

    public void Unlock()
    {
        IsLocked = false;
        for (int waiting = _waiting.Count; waiting > 0 && _waiting.TryDequeue(out TaskCompletionSource? turn); waiting--)
        {
            turn.SetResult();
        }
    }
}
