using MeshNet.Actors.Ingress;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>
/// The containers that serve ingress ports, remembered so that their routes and rules can be removed.
/// </summary>
internal sealed class AttachedContainers(GatewayHost host)
{
    private readonly Dictionary<string, Attached> _attached = [];

    /// <summary>The result of each container's last comparison, unless that failed.</summary>
    private readonly Dictionary<string, IngressLocation> _places = [];
    private readonly AliasRoutes _routes = new(host.Netlink);

    /// <summary>Most hosts have no ingress link, and are spared the listing of all links.</summary>
    private bool _mayHaveLinks = true;

    public IngressLocation Attach(IngressBackend backend)
    {
        IngressLocation place;
        try
        {
            place = Locate(backend);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            place = new(null, $"cannot be prepared for ingress: {failure.Message}");
        }

        _mayHaveLinks |= place.Container is not { OnLink: null };
        return place;
    }

    /// <exception cref="IOException">The kernel refused.</exception>
    public void EnsureRoutes(IngressContainer[] containers)
    {
        foreach (IngressVeth veth in containers.SelectMany(container => container.Veths))
        {
            _routes.Ensure(veth);
        }
    }

    /// <summary>Removes the routes, the links and the rules of all other containers.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void KeepOnly(IngressContainer[] containers)
    {
        if (containers.Length == 0)
        {
            _routes.RemoveAll();
        }

        _routes.KeepOnly(containers.SelectMany(container => container.Veths));
        string[] containerIds = [.. containers.Select(container => container.Id)];
        _mayHaveLinks = _mayHaveLinks && new IngressLinks(host.Netlink).KeepOnly(containerIds);
        foreach ((string id, Attached former) in _attached.ExceptBy(containerIds, pair => pair.Key).ToArray())
        {
            _attached.Remove(id);
            _places.Remove(id);
            using ContainerSide? container = TryOpen(former.Backend.ProcessId);
            if (container?.Namespace.Inode == former.Namespace)
            {
                new ContainerReplies(container.Netlink).Remove();
            }
        }
    }

    private IngressLocation Locate(IngressBackend backend)
    {
        using ContainerSide container = ContainerSide.Open(backend.ProcessId);
        NetworkNamespace inside = container.Namespace;
        if (inside.Inode == host.Namespace.Inode)
        {
            // The process id may have been reused since it was looked up.
            return new(null, "has no network namespace of its own");
        }

        Dictionary<string, ImmutableArray<IPEndPoint>> sockets = backend.Ports.Select(port => port.Protocol)
            .Distinct()
            .ToDictionary(protocol => protocol, protocol => ListeningSockets.Of(inside, protocol));
        Attached now = new(
            backend with { IsRoutine = false },
            inside.Inode,
            NftablesQueries.Generation(inside),
            [.. sockets.Values.SelectMany(some => some)]);

        // A deleted ingress link is restored sooner than the rest.
        if (backend.IsRoutine && _attached.GetValueOrDefault(backend.Id) == now
            && _places.GetValueOrDefault(backend.Id) is { Container.OnLink: null } known)
        {
            return known;
        }

        _places.Remove(backend.Id);
        _routes.EnsureSources();
        IngressLocation place = new IngressAttachment(host, container, backend, sockets).Ensure();
        if (place.Container is not null)
        {
            _attached[backend.Id] = now;
            _places[backend.Id] = place;
        }

        return place;
    }

    /// <returns>Null if the container has ended, and its rules with it.</returns>
    private static ContainerSide? TryOpen(int processId)
    {
        try
        {
            return ContainerSide.Open(processId);
        }
        catch (SystemCallException)
        {
            return null;
        }
    }

    /// <param name="Generation">That of the container's nftables.</param>
    private sealed record Attached(
        IngressBackend Backend, ulong Namespace, uint Generation, ValueArray<IPEndPoint> Sockets);
}
