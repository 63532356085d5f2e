using MeshNet.Actors.Docker;
using MeshNet.Dns;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Plans;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Features.Reset;

/// <summary>The nftables tables that a daemon leaves in running containers for the next daemon.</summary>
public static class ContainerTables
{
    /// <summary>Call it while the containers are still on their networks: that is how they are found.</summary>
    public static async Task<ResetReport> RemoveAsync(
        IEngine engine, IEnumerable<KernelDeclaration> objects, CancellationToken cancellation)
    {
        IEnumerable<(string, string?)> tables =
            from declared in objects
            where declared is { Place: KernelPlace.Container, Kind: DeclaredKind.NftablesTable }
            select (declared.Name, (string?)null);
        NamespacePlan none = new() { Tables = [.. tables] };
        List<string> removed = [];
        List<string> failures = [];
        try
        {
            HashSet<string> ours =
                [.. (await engine.ListNetworksAsync(cancellation).ConfigureAwait(false)).Where(network => network.Driver == EngineNames.Driver).Select(network => network.Id)];
            foreach (EngineContainer container in await engine.ListContainersAsync(cancellation).ConfigureAwait(false))
            {
                if ((container.Labels.ContainsKey(EngineNames.NetworkLabel) || container.Networks.Any(ours.Contains))
                    && await engine.InspectContainerAsync(container.Id, cancellation).ConfigureAwait(false) is { Running: true } running)
                {
                    Remove(running, none, removed, failures);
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
        EngineContainerDetails container, NamespacePlan none, List<string> removed, List<string> failures)
    {
        try
        {
            using NetworkNamespace sandbox = NetworkNamespace.Open($"/proc/{container.ProcessId}/ns/net");
            using RoutingNetlink netlink = RoutingNetlink.Open(sandbox);
            PlanDiffer.Apply(netlink, new(), none);
            new IngressEnd(sandbox, netlink).Remove();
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
