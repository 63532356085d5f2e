using MeshNet.Actors.Ingress;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Interop;

namespace MeshNet.Features.Ingress;

/// <summary>The containers that have an ingress link, remembered so that their rules can be removed with it.</summary>
internal sealed class AttachedContainers(GatewayHost host)
{
    private readonly Dictionary<string, Attached> _attached = [];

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

            ContainerRuleset ruleset = _attached.GetValueOrDefault(backend.Id)?.Ruleset ?? new();
            IngressLocation place = new IngressAttachment(host, container, backend).Ensure(ruleset);
            if (place.Container is not null)
            {
                _attached[backend.Id] = new(backend.ProcessId, container.Namespace.Inode, ruleset);
            }

            return place;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new(null, $"cannot get its ingress link: {failure.Message}");
        }
    }

    /// <summary>Removes the links and the rules of all other containers.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void KeepOnly(string[] containerIds)
    {
        new IngressLinks(host.Netlink).KeepOnly(containerIds);
        foreach ((string id, Attached former) in _attached.ExceptBy(containerIds, pair => pair.Key).ToArray())
        {
            _attached.Remove(id);
            using ContainerSide? container = TryOpen(former.ProcessId);
            if (container?.Namespace.Inode == former.Namespace)
            {
                new IngressEnd(container.Namespace, container.Netlink).Remove();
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

    private sealed record Attached(int ProcessId, ulong Namespace, ContainerRuleset Ruleset);
}
