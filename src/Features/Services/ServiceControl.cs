using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Protocol.Services;

namespace MeshNet.Features.Services;

/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IServiceControl
{
    Task<ServiceRow[]> ListAsync(CancellationToken cancellation);

    /// <summary>Inspects every service that the name may mean.</summary>
    Task<ServiceInspection[]> InspectAsync(string name, CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    Task<string> UseAsync(ServiceChoiceRequest request, CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    Task<string> ForgetAsync(string name, CancellationToken cancellation);
}

internal sealed class ServiceControl(IMeshAccess mesh) : IServiceControl
{
    public async Task<ServiceRow[]> ListAsync(CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        IEnumerable<ServiceHealth> services = ServiceHealth.All(view).Where(one => one.Service is not null);
        return [.. services.Select(one => ServiceRows.Of(one, view))];
    }

    public async Task<ServiceInspection[]> InspectAsync(string name, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        HashSet<string?> titles = [.. FindAll(view, name).Select(service => service.Title)];
        IEnumerable<ServiceHealth> found = ServiceHealth.All(view).Where(one => titles.Contains(one.Service?.Title));
        return [.. found.Select(one => ServiceRows.Inspect(one, view))];
    }

    public async Task<string> UseAsync(ServiceChoiceRequest request, CancellationToken cancellation)
    {
        if (request.All == (request.Host is not null))
        {
            throw ControlException.BadRequest("give either the host whose containers all clients use, or --all");
        }

        MeshView view = await ViewAsync(cancellation);
        MeshService service = FindOne(view, request.Service);
        if (request.Host is null)
        {
            string all = await ChooseAsync(new(service.Title, ServiceUse.All), view, cancellation);
            return $"the containers of {service.Title} are replicas: clients use all that are ready{all}";
        }

        NodeId host = FindHost(view, service, request.Host);
        string unaware = await ChooseAsync(new(service.Title, ServiceUse.Host, host), view, cancellation);
        bool isReady = service.Running.Any(one => one.Owner == host && NamedEndpoints.IsReady(one));
        string state = isReady ? "" : ", where no container of it is ready now";
        return $"clients of {service.Title} use {ServiceReasons.NameOf(view, host)}{state}. Open connections stay "
            + $"where they are{unaware}";
    }

    public async Task<string> ForgetAsync(string name, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        MeshService service = FindOne(view, name);
        bool hasChoice = view.Choices.ContainsKey(service.Title);
        bool hasRemoved = service.Parts.SelectMany(part => part.Listed)
            .Any(one => one.Service.IsRemoved && one.Service.Title == service.Title);
        string? what = (hasChoice, hasRemoved) switch
        {
            (true, true) => "the choice and the removed containers",
            (true, false) => "the choice",
            (false, true) => "the removed containers",
            _ => null,
        };
        if (what is null)
        {
            return $"{service.Title} has no choice and no removed container, so there is nothing to forget";
        }

        string unaware = await ChooseAsync(new(service.Title, ServiceUse.Undecided), view, cancellation);
        return $"forgot {what} of {service.Title}{unaware}";
    }

    private static MeshService[] FindAll(MeshView view, string name) => MeshService.Find(view, name.Trim()) switch
    {
        [] => throw ControlException.NotFound($"there is no service '{Shown(name)}': see 'meshnet service ls'"),
        var found => found,
    };

    private static MeshService FindOne(MeshView view, string name) => FindAll(view, name) switch
    {
        [var only] => only,
        var several => throw ControlException.Conflict(
            $"several services have the name {Shown(name)}: give one of "
                + Printable.List([.. several.Select(one => one.Title)]),
            RefusalCode.Ambiguous),
    };

    /// <summary>A host without a container would leave every client without an answer.</summary>
    private static NodeId FindHost(MeshView view, MeshService service, string text)
    {
        // A restored host has the name of its former id.
        NodeId[] hosts = [.. service.Hosts.Where(host => view.RejoinedFrom(host) is null)];
        return HostNames.Find(hosts, text.Trim(), host => (host, NameOf(host))) switch
        {
            [var only] => only,
            [] when hosts.Length == 0 => throw ControlException.Conflict(
                $"{service.Title} has no container on any host: start one first", RefusalCode.Missing),
            [] => throw ControlException.Conflict(
                $"{service.Title} has no container on '{Shown(text)}': give one of "
                    + $"{Printable.List([.. hosts.Select(NameOf).Order(StringComparer.Ordinal)])}, or --all",
                RefusalCode.Missing),
            var several => throw ControlException.Conflict(
                $"several hosts are called {Shown(text)}: give one of their ids, "
                    + Printable.List([.. several.Select(host => host.ToShortString())]),
                RefusalCode.Ambiguous),
        };

        string NameOf(NodeId host) => ServiceReasons.NameOf(view, host);
    }

    private static string Shown(string text) => Printable.Shorten(Printable.Of(text));

    /// <returns>A sentence on the hosts that lack the choice, to append to the confirmation.</returns>
    private async Task<string> ChooseAsync(ChooseService choice, MeshView view, CancellationToken cancellation)
    {
        ServiceChosen chosen = await mesh.AskAsync<ServiceChosen>(choice, cancellation);
        string[] unaware = [.. chosen.Unaware.Select(host => ServiceReasons.NameOf(view, host))];
        return unaware.Length == 0
            ? ""
            : $". Not confirmed by {Printable.List(unaware)}. A host takes over the choice as soon as it is "
                + "reachable and runs version 0.8.0 or later";
    }

    private Task<MeshView> ViewAsync(CancellationToken cancellation) =>
        mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
}
