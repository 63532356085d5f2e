using MeshNet.Actors.Dns;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// The endpoints' namespaces, which Docker names only once, so they are saved for the next daemon
/// (docs/internals/design/dns.md). A failure to save is a problem until the next success.
/// </summary>
internal sealed class SavedSandboxes(ISandboxMemory memory, ProblemReporter problems, ILoggingAdapter log)
{
    public ImmutableSortedDictionary<EndpointId, EndpointSandbox> All { get; private set; } =
        LocalContainers.None.Sandboxes;

    public void Read() => Try("read", () =>
    {
        RememberedSandboxes found = memory.Read();
        foreach (string sentence in found.Damaged)
        {
            log.Warning("{0}", sentence);
        }

        All = All.SetItems(found.Sandboxes.Select(one => KeyValuePair.Create(one.Endpoint, one)));
    });

    public void Put(TrackedEndpoint endpoint, NameSandbox place)
    {
        if (All.GetValueOrDefault(endpoint.Id)?.Place != place)
        {
            Save(new(endpoint.Id, endpoint.NetworkId, place.Path, place.EngineResolver, place.ResolverFile)
            {
                IsResolverFileForeign = place.IsResolverFileForeign,
                HasOwnGateway = place.HasOwnGateway,
                IsPending = true,
            });
        }
    }

    public void Follow(RunningContainers running)
    {
        foreach (EndpointSandbox known in All.Values.Where(one => running.ByEndpoint.ContainsKey(one.Endpoint)))
        {
            ImmutableArray<IPAddress> servers = running.ByEndpoint[known.Endpoint].Servers;
            bool hasLocal = !running.ByEndpoint[known.Endpoint].LocalNetworks.IsEmpty;
            if (known.IsPending || known.HasLocalNetworks != hasLocal || !known.Servers.SequenceEqual(servers))
            {
                Save(known with { Servers = servers, HasLocalNetworks = hasLocal, IsPending = false });
            }
        }
    }

    public void KeepOnly(TrackedEndpoints endpoints)
    {
        foreach ((EndpointId ended, _) in All.Where(one => endpoints.Find(one.Key)?.NetworkId != one.Value.Network))
        {
            All = All.Remove(ended);
            Try("updated", () => memory.Forget(ended));
        }
    }

    public void ClearProblem() => problems.Clear();

    private void Save(EndpointSandbox sandbox)
    {
        All = All.SetItem(sandbox.Endpoint, sandbox);
        Try("written", () => memory.Remember(sandbox));
    }

    private void Try(string what, Action action)
    {
        try
        {
            action();
            problems.Clear();
        }
        catch (IOException failure)
        {
            problems.Report(DnsProblems.StateUnsaved.Raise("", (action: what, reason: failure.Message)));
        }
    }
}
