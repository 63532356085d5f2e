using MeshNet.Actors.Docker;
using MeshNet.Dns;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Reset;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Features.Reset;

/// <summary>The nftables tables that a daemon leaves in running containers for the next daemon.</summary>
public static class ContainerTables
{
    /// <summary>Call it while the containers are still on their networks: that is how they are found.</summary>
    public static async Task<ResetReport> RemoveAsync(
        IEngine engine, IEnumerable<KernelDeclaration> objects, CancellationToken cancellation)
    {
        List<string> removed = [];
        List<string> failures = [];
        try
        {
            HashSet<string> ours =
                [.. (await engine.ListNetworksAsync(cancellation)).Where(network => network.Driver == EngineNames.Driver).Select(network => network.Id)];
            foreach (EngineContainer container in await engine.ListContainersAsync(cancellation))
            {
                bool hasList = container.Labels.ContainsKey(EgressList.Label) && container.NetworkMode != "host";
                bool isOnMesh =
                    container.Labels.ContainsKey(EngineNames.NetworkLabel) || container.Networks.Any(ours.Contains);
                if ((hasList || isOnMesh)
                    && await engine.InspectContainerAsync(container.Id, cancellation) is { Running: true } running)
                {
                    Remove(running, objects, removed, failures);
                }
            }
        }
        catch (EngineException error)
        {
            // An unreachable engine is reported when the networks are removed.
            failures.AddRange(error.Fault == EngineFault.Unreachable ? [] : [$"DNS rules in containers: {error.Message}"]);
        }

        return new([.. removed], [.. failures]);
    }

    private static void Remove(
        EngineContainerDetails container,
        IEnumerable<KernelDeclaration> objects,
        List<string> removed,
        List<string> failures)
    {
        try
        {
            using NetworkNamespace sandbox = NetworkNamespace.Open($"/proc/{container.ProcessId}/ns/net");
            using RoutingNetlink netlink = RoutingNetlink.Open(sandbox);
            if (DeclaredObjects.RemoveFromContainer(netlink, objects).Faults is [var fault, ..])
            {
                failures.Add($"DNS rules in container {container.Name}: {fault.Message}");
                return;
            }

            if (EngineDescription.IsOwnResolverFile(container.ResolverFile, container.Id) && File.Exists(container.ResolverFile))
            {
                ContainerResolverFile.Restore(container.ResolverFile);
            }

            removed.Add($"removed the DNS rules from container {container.Name}");
        }
        catch (IOException refusal)
        {
            failures.Add($"DNS rules in container {container.Name}: {refusal.Message}");
        }
    }
}
