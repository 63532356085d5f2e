namespace MeshNet.Protocol.Tests.Services;

/// <summary>The rules of docs/concepts/names.md over a plain list of containers, without the product's code.</summary>
internal sealed class ServiceModel(DrawnMesh mesh, uint host, string project, string name)
{
    /// <summary>The running containers that <c>from:NAME</c> admits.</summary>
    public uint[] Senders => [.. OnOwnHost(Service()).Where(one => one.IsRunning).Select(one => one.Number)];

    /// <summary>Those that <c>tasks.NAME</c> leads to.</summary>
    public uint[] Tasks => Readiest(Asked());

    /// <summary>Those that get the client's requests.</summary>
    public uint[] Requests =>
        Readiest(OfOneCopy([.. Asked().Where(one => ChoiceFor(one) is null or 0 || IsChosen(one))]));

    private Drawn[] Named => [.. mesh.Containers.Where(one => one.Name == name)];

    private bool IsOwn => project.Length > 0 && Named.Any(one => one.Project == project);

    private Drawn[] Service()
    {
        Drawn[][] services = Services();
        Drawn[][] here = [.. services.Where(service => service.Any(one => one.Host == host))];
        if (IsOwn)
        {
            return services.Single(service => service.Any(one => one.Project == project));
        }

        if (mesh.IsImported && here.Length > 0)
        {
            return [.. here.SelectMany(service => service).OrderBy(one => one.Number)];
        }

        return services.Length == 1 ? services[0] : here.Length == 1 ? here[0] : [];
    }

    private Drawn[][] Services()
    {
        Drawn[] shared = [.. Named.Where(one => one.Project.Length == 0 || one.IsLabelled)];
        Drawn[][] projects = [.. Named.Except(shared).GroupBy(one => one.Project).Select(same => same.ToArray())];
        if (projects.Length == 1 && shared.All(one => one.Project.Length == 0))
        {
            return [Named];
        }

        return shared.Length > 0 ? [.. projects, shared] : projects;
    }

    private Drawn[] OfProject(Drawn[] service) => [.. service.Where(one => !IsOwn || one.Project == project)];

    private Drawn[] Asked() => OfProject(OnOwnHost(Service()));

    private Drawn[] OnOwnHost(Drawn[] service)
    {
        Drawn[] asked = OfProject(service);
        Drawn[] here = [.. asked.Where(one => one.Host == host)];
        bool stays = mesh.IsImported && here.Length > 0 && !here.Any(one => one.IsLabelled);
        stays &= asked.All(one => ChoiceFor(one) is null);
        return stays ? [.. service.Where(one => one.Host == host)] : service;
    }

    private uint? ChoiceFor(Drawn one)
    {
        if (one.Project.Length > 0 && mesh.Choices.TryGetValue(one.Title, out uint ofService))
        {
            return ofService;
        }

        bool sharesName = one.Project.Length == 0 || one.IsLabelled;
        return sharesName && mesh.Choices.TryGetValue(name, out uint ofName) ? ofName : null;
    }

    private bool IsChosen(Drawn one) => ChoiceFor(one) == one.Host;

    private Drawn[] OfOneCopy(Drawn[] containers)
    {
        bool isSettled = mesh.Choices.ContainsKey(name)
            && Asked().Any(one => one.Project.Length == 0 || (one.IsLabelled && !mesh.Choices.ContainsKey(one.Title)));
        Drawn[] withData = [.. containers.Where(one => one.HasData && ChoiceFor(one) != 0)];
        string[] running = [.. withData.Where(one => one.IsRunning).Select(one => one.Title)];
        uint[] without = [.. containers.Except(withData).Where(one => one.IsRunning).Select(one => one.Host)];
        uint[] copies =
        [
            .. withData.Where(one => running.Contains(one.Title))
                .GroupBy(one => one.Host)
                .Where(copy => copy.Any(one => one.IsRunning) || !without.Contains(copy.Key))
                .Select(copy => copy.Key),
        ];
        if (isSettled || copies.Length < 2)
        {
            return containers;
        }

        uint kept = copies.Contains(host) ? host : copies[0];
        return [.. containers.Where(one => one.Host == kept)];
    }

    private uint[] Readiest(Drawn[] containers) =>
    [
        .. containers.Where(one => one.IsRunning)
            .GroupBy(one => (one.Host == mesh.DeadHost, one.Health == EndpointHealth.Unhealthy), one => one.Number)
            .OrderBy(group => group.Key).Take(1).SelectMany(group => group),
    ];
}
