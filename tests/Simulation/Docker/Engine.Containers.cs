using MeshNet.Actors.Docker;

namespace MeshNet.Simulation.Docker;

/// <summary>The containers of the engine.</summary>
internal sealed partial class Engine
{
    private int _lastProcess = 1000;

    /// <summary><c>docker run</c>.</summary>
    /// <exception cref="EngineException">The container could not be started; it is gone then, unless it is to run always.</exception>
    public async Task<Container> RunAsync(
        string name, string networkName, uint? address, bool restartsAlways, Dictionary<string, string>? labels = null)
    {
        CheckUp();
        EngineNetwork network = Networks.Values.FirstOrDefault(network => network.Name == networkName)
            ?? throw new EngineException(EngineFault.Refused, $"network {networkName} not found");
        if (Containers.Values.Any(container => container.Name == name))
        {
            throw new EngineException(EngineFault.Refused, $"Conflict. The container name \"/{name}\" is already in use");
        }

        Container container = new(NewId(), name, network.Name, network.Id, address, restartsAlways);
        container.Labels = container.Labels.AddRange(labels ?? []);
        Containers[container.Id] = container;
        Events.Emit(EngineEventKind.ContainerCreated, "", container.Id);
        try
        {
            await StartCoreAsync(container);
        }
        catch (EngineException) when (!restartsAlways)
        {
            Containers.Remove(container.Id);
            Events.Emit(EngineEventKind.ContainerDestroyed, "", container.Id);
            throw;
        }

        return container;
    }

    /// <summary><c>docker create</c>: it refers to the network and has nothing on it.</summary>
    public Container Create(string name, string networkName)
    {
        CheckUp();
        EngineNetwork network = Networks.Values.FirstOrDefault(network => network.Name == networkName)
            ?? throw new EngineException(EngineFault.Refused, $"network {networkName} not found");
        Container container = new(NewId(), name, network.Name, network.Id, null, restartsAlways: false);
        Containers[container.Id] = container;
        Events.Emit(EngineEventKind.ContainerCreated, "", container.Id);
        return container;
    }

    /// <summary><c>docker network connect</c> of a container that does not run.</summary>
    public void Reconnect(string containerId, string networkId)
    {
        CheckUp();
        if (!Containers.TryGetValue(containerId, out Container? container) || !Networks.ContainsKey(networkId))
        {
            throw new EngineException(EngineFault.Refused, $"no such container or network: {containerId}, {networkId}");
        }

        if (!container.IsRunning && !container.IsLocked)
        {
            container.EngineNetworkId = networkId;
        }
    }

    /// <summary>
    /// The model has no running container without a network, so it counts as stopped until it is connected.
    /// </summary>
    public async Task<bool> DisconnectRunningAsync(string containerId)
    {
        if (Containers.GetValueOrDefault(containerId) is not { } container || !await EndAsync(container))
        {
            throw new EngineException(EngineFault.Refused, $"No such container: {containerId}");
        }

        container.IsDisconnected = true;
        container.Unlock();
        return true;
    }

    public async Task<bool> ConnectRunningAsync(Container container)
    {
        container.HasLostNetwork = false;
        await StartCoreAsync(container);
        return true;
    }

    /// <summary>Starts a container that exists; what goes wrong is kept in <see cref="Container.StartError"/>.</summary>
    public async Task StartAsync(Container container)
    {
        container.RestartCount = 0;
        try
        {
            await StartCoreAsync(container);
        }
        catch (Exception failure) when (failure is EngineException or EngineGone)
        {
            container.StartError = failure.Message;
        }
    }

    /// <summary><c>docker rm -f</c>.</summary>
    public async Task RemoveAsync(Container container)
    {
        if (await EndAsync(container))
        {
            Containers.Remove(container.Id);
            container.Unlock();
            Events.Emit(EngineEventKind.ContainerDied, "", container.Id);
            Events.Emit(EngineEventKind.ContainerDestroyed, "", container.Id);
        }
    }

    /// <summary><c>docker restart</c>: the container ends and begins, and whether it begins is another matter.</summary>
    /// <param name="meanwhile">Runs while it is stopped.</param>
    public async Task RestartAsync(Container container, Func<Task>? meanwhile = null)
    {
        if (await EndAsync(container))
        {
            container.Unlock();
            Events.Emit(EngineEventKind.ContainerDied, "", container.Id);
            await (meanwhile?.Invoke() ?? Task.CompletedTask);
            await StartCoreAsync(container);
        }
    }

    /// <summary>The container's process exits, and Docker tries once to start it again.</summary>
    public async Task ExitAsync(Container container)
    {
        container.IsRestarting = true;
        container.IsLeftToUser = false;
        try
        {
            await RestartAsync(container);
        }
        finally
        {
            container.RestartCount++;
            container.IsRestarting = false;
        }
    }

    /// <summary>Leave, DeleteEndpoint, ReleaseAddress, whatever each answers. The container is locked then.</summary>
    /// <returns>False when it was removed meanwhile.</returns>
    private async Task<bool> EndAsync(Container container)
    {
        CheckUp();
        await container.UnlockedAsync();
        if (!Containers.ContainsKey(container.Id))
        {
            return false;
        }

        container.Lock();
        Stopped(container);
        await EndEndpointAsync(container, isJoined: true);
        return true;
    }

    private async Task StartCoreAsync(Container container)
    {
        await container.UnlockedAsync();
        if (container.IsRunning)
        {
            return;
        }

        if (!Containers.ContainsKey(container.Id))
        {
            throw new EngineException(EngineFault.Refused, $"No such container: {container.Id}");
        }

        if (!Networks.ContainsKey(container.EngineNetworkId))
        {
            throw new EngineException(EngineFault.Refused, $"network {container.EngineNetworkId} not found");
        }

        if (container.HasLostNetwork)
        {
            // The model has no containers without a network, so this one stays as it is until it is connected again.
            throw new EngineException(EngineFault.Refused, container.StartError);
        }

        int life = _life;
        container.Lock();
        try
        {
            await ConnectAsync(container);
            container.ProcessId = ++_lastProcess;
            container.HasRun = true;
            container.IsDisconnected = false;
            container.StartError = "";
            live.Began(host, container, kernel);
            Events.Emit(EngineEventKind.ContainerStarted, "", container.Id);
        }
        catch (EngineException failure) when (container.HasLostNetwork)
        {
            container.StartError = $"failed to set up container networking: {failure.Message}";
            throw new EngineException(failure.Fault, container.StartError);
        }
        catch (EngineException failure)
        {
            container.StartError = failure.Message;
            throw;
        }
        finally
        {
            if (life == _life)
            {
                container.Unlock();
            }
        }
    }

    private async Task ConnectAsync(Container container)
    {
        string network = container.EngineNetworkId;
        // The first one answers for all, and gives the addresses of the next when it is used up.
        string pool = Pools[network][0];
        RequestAddress request = new(pool, container.WantedAddress, false) { Name = Is29 ? container.Name : "" };
        AddressGranted granted = await InLifeAsync(plugin.CallAsync<AddressGranted>(request));
        await DawdleAsync();
        if (!Networks.ContainsKey(network) || _removing.Contains(network))
        {
            await GiveBackAsync(new ReleaseAddress(pool, granted.Address));
            throw new EngineException(EngineFault.Refused, $"network {network} is being removed");
        }

        container.EngineEndpointId = NewId();
        container.Address = granted.Address;
        Attach(container);
        bool isJoined = false;
        try
        {
            await InLifeAsync(plugin.CallAsync<EndpointBound>(new BindAddress(network, container.Endpoint, granted.Address, null)));
            Events.Emit(EngineEventKind.NetworkConnected, network, container.Id);
            isJoined = true;
            await InLifeAsync(plugin.CallAsync<Actors.Plugin.SandboxJoined>(new Actors.Plugin.JoinSandbox(
                network, container.Endpoint, container.EngineEndpointId, container.SandboxPath, [])));
            kernel.Take(container.Endpoint);
        }
        catch (EngineException)
        {
            await EndEndpointAsync(container, isJoined);
            container.HasLostNetwork = Is29 && isJoined;
            throw;
        }
    }

    private async Task EndEndpointAsync(Container container, bool isJoined)
    {
        if (container.EngineEndpointId.Length == 0)
        {
            return;
        }

        string network = container.EngineNetworkId;
        EndpointId endpoint = container.Endpoint;
        kernel.GiveBack(endpoint);
        if (isJoined)
        {
            await GiveBackAsync(new Actors.Plugin.LeaveSandbox(network, endpoint));
        }

        await GiveBackAsync(new DeleteEndpoint(endpoint));
        if (container.Address is { } address && Pools.TryGetValue(network, out ImmutableArray<string> pools))
        {
            await GiveBackAsync(new ReleaseAddress(pools[0], address));
        }

        Detach(container);
        container.EngineEndpointId = "";
        container.Address = null;
        Events.Emit(EngineEventKind.NetworkDisconnected, network, container.Id);
    }

    private void Stopped(Container container)
    {
        if (container.IsRunning)
        {
            live.Ended(host, container);
            container.ProcessId = 0;
            kernel.GiveBack(container.Endpoint);
        }
    }

    private void Attach(Container container)
    {
        EngineNetwork network = Networks[container.EngineNetworkId];
        Networks[network.Id] = network with
        {
            Attachments = network.Attachments.Add(
                new(container.EngineEndpointId, container.Id, container.Name, Ipv4.ToText(container.Address!.Value))),
        };
    }

    private void Detach(Container container)
    {
        if (Networks.TryGetValue(container.EngineNetworkId, out EngineNetwork? network))
        {
            Networks[network.Id] = network with
            {
                Attachments = network.Attachments.RemoveAll(one => one.EndpointId == container.EngineEndpointId),
            };
        }
    }
}
