using MeshNet.Actors.Health;

namespace MeshNet.Actors.Dns;

/// <summary>The requests from which the next daemon resumes DNS. DNS works even if they cannot be saved: that is a problem until the next success.</summary>
internal sealed class SavedSandboxes(ISandboxMemory memory, ProblemReporter problems, ILoggingAdapter log)
{
    /// <summary>What the previous daemon saved, until the first view shows which of its endpoints still exist.</summary>
    private readonly SortedDictionary<EndpointId, ServeSandbox> _inherited = [];

    public void Read() => Try("read", () =>
    {
        RememberedSandboxes found = memory.Read();
        foreach (string sentence in found.Damaged)
        {
            log.Warning("{0}", sentence);
        }

        foreach (ServeSandbox request in found.Requests)
        {
            _inherited[request.Endpoint] = request;
        }
    });

    public void Save(ServeSandbox request)
    {
        _inherited.Remove(request.Endpoint);
        Try("written", () => memory.Remember(request));
    }

    public void Delete(EndpointId endpoint)
    {
        _inherited.Remove(endpoint);
        Try("updated", () => memory.Forget(endpoint));
    }

    /// <summary>The previous daemon's requests whose endpoints are in the view, once. The others are deleted.</summary>
    public List<ServeSandbox> TakeInherited(MeshView view)
    {
        List<ServeSandbox> kept = [];
        foreach (ServeSandbox request in _inherited.Values.ToList())
        {
            if (view.Networks.GetValueOrDefault(request.Network)?.Endpoints.GetValueOrDefault(request.Endpoint)?.Owner == view.Self)
            {
                kept.Add(request);
            }
            else
            {
                Delete(request.Endpoint);
            }
        }

        _inherited.Clear();
        return kept;
    }

    public void ClearProblem() => problems.Clear();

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
