using System.Text.Json;
using Docker.DotNet;
using Docker.DotNet.Models;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Containers;
using EngineDescription = MeshNet.Messages.EngineDescription;
using Version = System.Version;

namespace MeshNet.Docker.Engine;

/// <summary>Adapts the local Docker API to the actors' types, and its failures to <see cref="EngineException"/>.</summary>
/// <param name="images">With it, containers have their <see cref="EffectiveLabels"/>; without, Docker's.</param>
public sealed class EngineAdapter(IDockerClient engine, TimeProvider clock, ImageLabels? images = null) : IEngine
{
    private const long NanosecondsPerTick = 100;
    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>The API of Docker 28.</summary>
    private static readonly Version s_leavesOutIpv4 = new(1, 48);

    /// <summary>Learns from each description. Only the daemon's are stored.</summary>
    public EngineDirectories Directories { get; init; } = EngineDirectories.OfThisHost(store: null, warn: _ => { });

    /// <summary>Null for a command, which needs none of those calls.</summary>
    public EngineExtras? Extras { get; init; }

    public Task WatchAsync(long? since, Action<EngineEvent> handler, CancellationToken cancellationToken) => Do(async () =>
    {
        // Without an explicit start time, events between the response header and the subscription would be lost.
        long from = since ?? ((clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * NanosecondsPerTick);
        ContainerEventsParameters watched = new() { Since = Seconds(from), Filters = Filter("type", "container", "network") };
        await engine.System.MonitorEventsAsync(watched, new InOrder(handler), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        throw new EngineException(EngineFault.Unreachable, "the engine closed its event stream");
    });

    public Task<EngineDescription> DescribeAsync(CancellationToken cancellationToken) => Call(async () =>
    {
        SystemInfoResponse info = NotNull(await engine.System.GetSystemInfoAsync(cancellationToken));
        EngineDescription description = EngineRecords.From(info);
        if (description is { IsPodman: false, RootDirectory.Length: > 0 })
        {
            Directories.Learn(description.RootDirectory);
        }

        DockerdConfiguration? dockerd = DockerdConfiguration.Find();
        return description with
        {
            DefaultBinding = dockerd?.DefaultBinding,
            StartedAt = dockerd is null ? "" : $"{File.GetLastWriteTimeUtc(DockerdConfiguration.PidFile):O}",
        };
    });

    public async Task<ImmutableArray<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken)
    {
        ImmutableArray<EngineContainer> all = await ListAsync(null, cancellationToken);
        images?.KeepOnly(all.Select(container => container.Id));
        return all;
    }

    public async Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken) =>
        (await ListAsync(Filter("id", id), cancellationToken)).FirstOrDefault(row => row.Id == id);

    public Task<EngineContainer?> FindStartingAsync(string id, CancellationToken cancellationToken) => Call(async () =>
    {
        string path = ContainerConfigFile.PathOf(Directories.Root, id);
        return ContainerConfigFile.Read(path, json => ContainerConfigFile.RowOf(id, json))
            is ({ NetworkMode: EngineNames.NoneMode } row, var image)
            ? row with { Labels = await LabelsOfAsync(id, image, manifest: null, row.Labels, cancellationToken) }
            : await FindContainerAsync(id, cancellationToken);
    });

    public async Task<EngineContainer?> FindContainerNamedAsync(string name, CancellationToken cancellationToken) =>
        (await ListAsync(Filter("name", $"^/{name}$"), cancellationToken)).FirstOrDefault(row => row.Name == name);

    public Task<EngineContainerDetails?> InspectContainerAsync(string id, CancellationToken cancellationToken) =>
        Find(async () =>
        {
            ContainerInspectResponse whole =
                NotNull(await engine.Containers.InspectContainerAsync(Segment(id), cancellationToken));
            EngineContainerDetails details = EngineRecords.From(whole);
            return details with
            {
                Labels = await LabelsOfAsync(
                    details.Id, details.ImageId, whole.ImageManifestDescriptor, details.Labels, cancellationToken),
            };
        });

    /// <summary>With the settings that the actors' records leave out, because they may be secrets.</summary>
    internal Task<ContainerInspectResponse?> InspectWholeAsync(string id, CancellationToken cancellationToken) =>
        Find(async () => NotNull(await engine.Containers.InspectContainerAsync(Segment(id), cancellationToken)));

    public Task StartContainerAsync(string id, CancellationToken cancellationToken) =>
        Do(() => engine.Containers.StartContainerAsync(Segment(id), null, cancellationToken));

    /// <summary>Waits for the container's own stop timeout, and then kills it.</summary>
    public Task StopContainerAsync(string id, CancellationToken cancellationToken) =>
        Do(() => engine.Containers.StopContainerAsync(Segment(id), new(), cancellationToken));

    /// <summary>Removes a stopped container, and keeps its volumes.</summary>
    public Task RemoveContainerAsync(string id, CancellationToken cancellationToken) =>
        Do(() => engine.Containers.RemoveContainerAsync(Segment(id), new(), cancellationToken));

    /// <summary>The last lines that a container has printed, or why Docker cannot give them.</summary>
    public async Task<string[]> ReadLogAsync(string id, int lines)
    {
        try
        {
            ContainerLogsParameters last = new() { ShowStdout = true, ShowStderr = true, Tail = $"{lines}" };
            using MultiplexedStream log = await Call(() => engine.Containers.GetContainerLogsAsync(Segment(id), last));
            (string output, string error) = await log.ReadOutputToEndAsync(CancellationToken.None);
            return (output + error).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Exception failure) when (failure is EngineException or IOException)
        {
            return [$"its log cannot be read: {failure.Message}"];
        }
    }

    public Task ReconnectAsync(string containerId, string networkName, string networkId, CancellationToken cancellationToken) => Do(async () =>
    {
        ContainerInspectResponse details = NotNull(await engine.Containers.InspectContainerAsync(Segment(containerId), cancellationToken));
        EndpointSettings settings = details.NetworkSettings?.Networks?.TryGetValue(networkName, out EndpointSettings? known) == true && known is not null
            ? known
            : new();
        // These ids belong to the network's previous copy; the engine restores the other settings itself.
        (settings.NetworkID, settings.EndpointID) = ("", "");
        NetworkConnectParameters connection = new() { Container = containerId, EndpointConfig = settings };
        await engine.Networks.ConnectNetworkAsync(Segment(networkId), connection, cancellationToken);
    });

    public Task ConnectAsync(string containerId, ConfiguredNetwork network, CancellationToken cancellationToken)
    {
        EndpointSettings settings = ContainerConfigFile.ToSettings(network);
        NetworkConnectParameters connection = new() { Container = containerId, EndpointConfig = settings };
        return Do(() => engine.Networks.ConnectNetworkAsync(Segment(network.Name), connection, cancellationToken));
    }

    public Task<ImmutableArray<EngineContainer>> ListNewContainersAsync(CancellationToken cancellationToken) =>
        ListAsync(Filter("status", "created"), cancellationToken);

    public Task<ImmutableArray<EngineNetwork>> ListNetworksAsync(CancellationToken cancellationToken) => Call(async () =>
        EngineRecords.Present(await engine.Networks.ListNetworksAsync(null, cancellationToken))
            .Select(EngineRecords.From).ToImmutableArray());

    public Task<EngineNetwork?> InspectNetworkAsync(string id, CancellationToken cancellationToken) =>
        Find(async () => EngineRecords.From(NotNull(await engine.Networks.InspectNetworkAsync(Segment(id), cancellationToken))));

    public async Task<string> CreateNetworkAsync(EngineNetworkSpec network, CancellationToken cancellationToken)
    {
        if (network.LeavesOutIpv4)
        {
            await Do(() => RequireIpv6AloneAsync(cancellationToken));
        }

        return await CreateNetworkAsync(EngineRecords.Creation(network), cancellationToken);
    }

    /// <summary>Creates a network with any driver; the engine refuses a duplicate name.</summary>
    public Task<string> CreateNetworkAsync(NetworksCreateParameters network, CancellationToken cancellationToken) => Call(async () =>
        NotNull(await engine.Networks.CreateNetworkAsync(network, cancellationToken)).ID);

    public Task<EngineActivity?> ReadActivityAsync(CancellationToken cancellationToken) =>
        Call(async () => Extras is null ? null : await Extras.ReadActivityAsync(cancellationToken));

    public Task<bool> IsPruningAsync(CancellationToken cancellationToken) =>
        Call(() => IsAnyPruneRunningAsync(cancellationToken));

    public Task RemoveNetworkAsync(string id, CancellationToken cancellationToken) => Do(async () =>
    {
        try
        {
            await engine.Networks.DeleteNetworkAsync(Segment(id), cancellationToken);
        }
        catch (DockerNetworkNotFoundException)
        {
            // Already removed.
            return;
        }
    });

    /// <summary>Connects a container, running or not, to one more network.</summary>
    public Task ConnectAsync(string network, string container, ImmutableArray<string> aliases, CancellationToken cancellationToken) => Do(() =>
        engine.Networks.ConnectNetworkAsync(
            Segment(network), new NetworkConnectParameters { Container = container, EndpointConfig = new() { Aliases = [.. aliases] } }, cancellationToken));

    public Task DisconnectAsync(string network, string container, CancellationToken cancellationToken) => Do(() =>
        engine.Networks.DisconnectNetworkAsync(
            Segment(network), new NetworkDisconnectParameters { Container = container, Force = true }, cancellationToken));

    /// <summary>
    /// dockerd refuses a second prune before it reads the filters. These are invalid, and would match no network
    /// either, so nothing is ever removed.
    /// </summary>
    private async Task<bool> IsAnyPruneRunningAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, IDictionary<string, bool>> filters = Filter("label", "meshnet.none=1", "meshnet.none=2");
        filters["meshnet-probe"] = filters["label"];
        try
        {
            await engine.Networks.PruneNetworksAsync(new() { Filters = filters }, cancellationToken);
            return false;
        }
        catch (DockerApiException refusal)
        {
            return refusal.StatusCode == HttpStatusCode.Conflict;
        }
    }

    /// <summary>An engine that does not know EnableIPv4 would ignore it and give the network an IPv4 subnet too.</summary>
    private async Task RequireIpv6AloneAsync(CancellationToken cancellationToken)
    {
        VersionResponse version = NotNull(await engine.System.GetVersionAsync(cancellationToken));
        if (!Version.TryParse(version.APIVersion, out Version? known) || known < s_leavesOutIpv4)
        {
            throw new EngineException(EngineFault.Refused, $"Docker {version.Version} {DockerProblems.NeedsIpv4}");
        }
    }

    private Task<ImmutableArray<EngineContainer>> ListAsync(
        IDictionary<string, IDictionary<string, bool>>? filters, CancellationToken cancellationToken) => Call(async () =>
    {
        ContainersListParameters all = new() { All = true, Filters = filters };
        ImmutableArray<EngineContainer>.Builder containers = ImmutableArray.CreateBuilder<EngineContainer>();
        foreach (ContainerListResponse row in EngineRecords.Present(await engine.Containers.ListContainersAsync(all, cancellationToken)))
        {
            EngineContainer container = EngineRecords.From(row);
            container = container with
            {
                Labels = await LabelsOfAsync(
                    container.Id, row.ImageID ?? "", row.ImageManifestDescriptor, container.Labels, cancellationToken),
            };
            containers.Add(row.HostConfig is null && container.Labels.Keys.Any(LabelNames.IsForJoining)
                ? container with { NetworkMode = await NetworkModeAsync(container.Id, cancellationToken) }
                : container);
        }

        return containers.ToImmutable();
    });

    /// <param name="manifest">That of the container's image; null if the API has not told it.</param>
    private async Task<ImmutableSortedDictionary<string, string>> LabelsOfAsync(
        string id,
        string image,
        Descriptor? manifest,
        ImmutableSortedDictionary<string, string> labels,
        CancellationToken cancellationToken)
    {
        if (images is null)
        {
            return labels;
        }

        if (images.Find(id) is { } known)
        {
            return known;
        }

        ImageVariant? variant = EffectiveLabels.NeedImage(labels) ? FindVariant(id, image, manifest) : null;
        return await images.OfAsync(id, variant?.Digest ?? image, labels, async () => variant switch
        {
            null => await ReadImageLabelsAsync(image, cancellationToken),
            _ => Extras is null ? null : await Extras.ReadLabelsAsync(image, variant, cancellationToken),
        });
    }

    /// <summary>Before Docker 28, only the container's file has its manifest.</summary>
    private ImageVariant? FindVariant(string id, string image, Descriptor? manifest) => manifest is null
        ? ContainerConfigFile.ReadVariant(ContainerConfigFile.PathOf(Directories.Root, id))
        : ImageVariant.Of(
            image, manifest.Digest, manifest.Platform?.OS, manifest.Platform?.Architecture, manifest.Platform?.Variant);

    private async Task<ImmutableSortedDictionary<string, string>?> ReadImageLabelsAsync(
        string id, CancellationToken cancellationToken)
    {
        // Podman can run a container from a directory, without an image.
        if (id.Length == 0)
        {
            return EngineRecords.Sorted(null);
        }

        try
        {
            ImageInspectResponse image = NotNull(await engine.Images.InspectImageAsync(id, cancellationToken));
            return EngineRecords.Sorted(image.Config?.Labels);
        }
        catch (DockerApiException)
        {
            // The image is removed or damaged. Status says so for its containers, and the others can still be listed.
            return null;
        }
    }

    /// <summary>Podman omits the network mode from its container list.</summary>
    private async Task<string> NetworkModeAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            return NotNull(await engine.Containers.InspectContainerAsync(Segment(id), cancellationToken)).HostConfig?.NetworkMode ?? "";
        }
        catch (DockerContainerNotFoundException)
        {
            // The container was removed in the meantime.
            return "";
        }
    }

    private static Dictionary<string, IDictionary<string, bool>> Filter(string name, params string[] values) =>
        new() { [name] = values.ToDictionary(value => value, _ => true) };

    /// <summary>The API's timestamp format: seconds, a decimal point, nine digits.</summary>
    private static string Seconds(long nanoseconds) =>
        string.Create(
            CultureInfo.InvariantCulture, $"{nanoseconds / NanosecondsPerSecond}.{nanoseconds % NanosecondsPerSecond:D9}");

    /// <summary>The library puts an id into the URL path unchecked: an empty one would turn "inspect one" into "list all".</summary>
    private static string Segment(string idOrName)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(idOrName);
        return idOrName is "." or ".."
            ? throw new ArgumentException($"'{idOrName}' is not an id or name of a Docker object.", nameof(idOrName))
            : Uri.EscapeDataString(idOrName);
    }

    /// <summary>Rejects a JSON null response, which the library passes through.</summary>
    private static T NotNull<T>(T? answer)
        where T : class => answer ?? throw new JsonException("it is null");

    private static Task<T?> Find<T>(Func<Task<T>> call)
        where T : class => Call(async () =>
    {
        try
        {
            return await call();
        }
        catch (DockerApiException missing) when (missing.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    });

    private static async Task Do(Func<Task> call) => await Call(async () =>
    {
        await call();
        return true;
    });

    private static async Task<T> Call<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (DockerApiException refusal)
        {
            throw new EngineException(EngineFault.Refused, EngineRecords.ErrorMessageOf(refusal), refusal);
        }
        catch (TimeoutException late)
        {
            throw new EngineException(EngineFault.TimedOut, late.Message, late);
        }
        catch (HttpRequestException failure)
        {
            throw new EngineException(EngineFault.Unreachable, failure.Message, failure);
        }
        catch (IOException broken)
        {
            throw new EngineException(EngineFault.Unreachable, $"the engine's event stream was interrupted: {broken.Message}", broken);
        }
        catch (Exception malformed) when (malformed is JsonException or NotImplementedException)
        {
            // The library throws NotImplementedException for a null date.
            throw new EngineException(EngineFault.Unreachable, $"not a valid Docker Engine API response: {malformed.Message}", malformed);
        }
    }

    /// <summary>Delivers each event before the next is read; <see cref="Progress{T}"/> would leave the order to the thread pool.</summary>
    private sealed class InOrder(Action<EngineEvent> handler) : IProgress<Message>
    {
        public void Report(Message value)
        {
            if (EngineRecords.From(value) is { } known)
            {
                handler(known);
            }
        }
    }
}
