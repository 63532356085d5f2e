using MeshNet.Actors.Egress;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Features.Egress;

/// <summary>Shows egress lists in <c>meshnet policy</c>.</summary>
internal sealed class EgressPolicy : IFeaturePolicy
{
    public IEnumerable<NodeId> HostsIn(MeshView view) =>
        view.Attributes.Keys.Where(host => view.AttributeOf(host, EgressActor.HasLists).Length > 0);

    public async Task<PolicyAnswer?> ExplainAsync(
        IMeshControl control, string from, string destination, string port, CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation);
        if (EgressApi.FindOutside(view, destination) is null && EgressApi.FindName(view, destination) is null)
        {
            return null;
        }

        EndpointView endpoint = TraceSearch.FindOne(view, from);
        if (endpoint.Owner == view.Self)
        {
            return await new EgressApi(control).ExplainAsync(from, destination, port, cancellation);
        }

        string route = EgressApi.RouteOf($"{endpoint.Id}", destination, $"{EgressApi.ParsePort(port)}");
        HostResult result = await control.Hosts
            .AskAsync($"{endpoint.Owner}", HostQuestion.Get($"/meshnet/{route}"), HostAnswers.Timeout, cancellation);
        (PolicyAnswer? answer, string error) = HostAnswers.Read(result, ModelJson.Default.PolicyAnswer);
        return answer ?? throw ControlException.Late(
            $"only {result.Host.Name} knows the egress list of {endpoint.Title}: run the command there ({error})");
    }
}
