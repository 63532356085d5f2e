using MeshNet.Actors.Egress;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Features.Egress;

/// <summary>Shows egress lists in <c>meshnet policy</c>.</summary>
internal sealed class EgressPolicy : IFeaturePolicy
{
    /// <limit of="Management" beyond="the smallest counts are left out">
    /// Refused egress destinations of a container in <c>policy ls</c> and the metrics
    /// </limit>
    private const int RefusalsMax = 50;

    public static PolicyRow[] RowsOf(EgressStatus status) =>
    [
        .. from container in status.Containers.OrderBy(one => one.Name, StringComparer.Ordinal)
           let refused = status.RefusalsOf(container).Take(RefusalsMax)
               .Select(one => new RefusedRow(container.Name, one.What, one.Packets) { To = $"{one.To}" })
           select new PolicyRow(container.Network, container.Name, [], status.IsDryRun, [.. refused])
           {
               LetsOut = $"{container.List}",
           },
    ];

    public IEnumerable<NodeId> HostsIn(MeshView view) =>
        view.Attributes.Keys.Where(host => view.AttributeOf(host, EgressActor.HasLists).Length > 0);

    public async Task<PolicyRow[]> ListAsync(IMeshControl control, CancellationToken cancellation) =>
        RowsOf(await control.Service<IMeshEgress>().EgressAsync(cancellation).ConfigureAwait(false));

    public async Task<PolicyAnswer?> ExplainAsync(
        IMeshControl control, string from, string destination, string port, CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation).ConfigureAwait(false);
        if (EgressApi.FindOutside(view, destination) is null)
        {
            return null;
        }

        EndpointView endpoint = TraceSearch.FindOne(view, from);
        if (endpoint.Owner == view.Self)
        {
            return await new EgressApi(control).ExplainAsync(from, destination, port, cancellation)
                .ConfigureAwait(false);
        }

        string route = EgressApi.RouteOf($"{endpoint.Id}", destination, $"{EgressApi.ParsePort(port)}");
        HostResult result = await control.Hosts
            .AskAsync($"{endpoint.Owner}", HostQuestion.Get($"/meshnet/{route}"), HostAnswers.Timeout, cancellation)
            .ConfigureAwait(false);
        (PolicyAnswer? answer, string error) = HostAnswers.Read(result, ModelJson.Default.PolicyAnswer);
        return answer ?? throw ControlException.Late(
            $"only {result.Host.Name} knows the egress list of {endpoint.Title}: run the command there ({error})");
    }
}
