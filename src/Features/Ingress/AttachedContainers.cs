using MeshNet.Actors.Ingress;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Interop;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>
/// The containers that serve ingress ports, remembered so that their routes and rules can be removed.
/// </summary>
internal sealed class AttachedContainers(GatewayHost host)
{
    private readonly Dictionary<string, Attached> _attached = [];
    private readonly AliasRoutes _routes = new(host.Netlink);

    public IngressLocation Attach(IngressBackend backend)
    {
        try
        {
            using ContainerSide container = ContainerSide.Open(backend.ProcessId);
            if (container.Namespace.Inode == host.Namespace.Inode)
            {
                // The process id may have been reused since it was looked up.
                return new(null, "has no network namespace of its own");
            }

            _routes.EnsureSources();
            IngressLocation place = new IngressAttachment(host, container, backend).Ensure();
            if (place.Container is not null)
            {
                _attached[backend.Id] = new(backend.ProcessId, container.Namespace.Inode);
            }

            return place;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new(null, $"cannot be prepared for ingress: {failure.Message}");
        }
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
        new IngressLinks(host.Netlink).KeepOnly(containerIds);
        foreach ((string id, Attached former) in _attached.ExceptBy(containerIds, pair => pair.Key).ToArray())
        {
            _attached.Remove(id);
            using ContainerSide? container = TryOpen(former.ProcessId);
            if (container?.Namespace.Inode == former.Namespace)
            {
                new ContainerReplies(container.Netlink).Remove();
            }
        }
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

    private sealed record Attached(int ProcessId, ulong Namespace);
}
