using MeshNet.Contracts;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Docker.Api;

/// <summary>What Docker's filters and references select. Each method throws <see cref="ControlException"/> for bad input.</summary>
internal static class DockerQueries
{
    /// <summary>Docker's other filters are about images, volumes, published ports and creation times, which are not replicated.</summary>
    public static readonly string[] ContainerFilters = ["exited", "expose", "health", "id", "is-task", "label", "name", "network", "status"];
    public static readonly string[] NetworkFilters = ["dangling", "driver", "id", "label", "name", "scope", "type"];

    /// <summary>Filters for the object that an event is about.</summary>
    private static readonly string[] s_actors = ["config", "container", "daemon", "image", "network", "node", "plugin", "secret", "service", "volume"];
    public static readonly string[] EventFilters = [.. s_actors, "event", "label", "scope", "type"];

    /// <param name="all">Include containers that are not ready. Prometheus and some proxies never read health, so they get those only by asking for a health or status.</param>
    public static Func<MeshContainer, bool> Containers(string text, bool all)
    {
        DockerFilters filters = DockerFilters.Parse(text, ContainerFilters);
        filters.Require("status", "created", "restarting", "running", "removing", "paused", "exited", "dead");
        filters.Require("health", "starting", "healthy", "unhealthy", "none");
        bool wantsOthers = filters.Flag("is-task") == true || filters["exited"].Length > 0;
        bool wantsUnready = all || filters["health"].Length > 0 || filters["status"].Contains("paused");
        Func<string, bool> isNamed = filters.Patterns("name");
        PortRange[] exposed = [.. filters["expose"].Select(Ports)];
        return container => !wantsOthers
            && (wantsUnready || container.IsReady)
            && (all || !ComposeJob.IsJob(container.Labels))
            && filters.Match("id", prefix => container.Id.StartsWith(prefix, StringComparison.Ordinal))
            && filters.Match("status", container.State)
            && filters.Match("health", container.HealthStatus)
            && filters.MatchLabels(container.Labels)
            && (isNamed(container.Name) || isNamed($"/{container.Name}"))
            && filters.Match("network", value => container.Attachments.Any(one => one.Network.Name == value || HasPrefix(one.NetworkId.ToString(), value)))
            && (exposed.Length == 0 || exposed.Any(wanted => container.Ports.Any(has => has.Protocol == wanted.Protocol && has.First <= wanted.Last && wanted.First <= has.Last)));
    }

    public static Func<NetworkView, bool> Networks(string text)
    {
        DockerFilters filters = DockerFilters.Parse(text, NetworkFilters);
        filters.Require("type", "custom", "builtin");
        bool? isDangling = filters.Flag("dangling");
        Func<string, bool> isNamed = filters.Patterns("name");
        return network => filters.Match("driver", EngineNames.Driver)
            && filters.Match("scope", DockerEvent.Scope)
            && filters.Match("type", "custom")
            && filters.Match("id", prefix => HasPrefix(network.Id.ToString(), prefix))
            && filters.MatchLabels(network.Record.Labels)
            && isNamed(network.Record.Name)
            && (isDangling is null || isDangling == network.Endpoints.IsEmpty);
    }

    public static Func<DockerEvent, bool> Events(string text)
    {
        DockerFilters filters = DockerFilters.Parse(text, EventFilters);
        return happened => filters.Match("type", happened.Type)
            && filters.Match("scope", DockerEvent.Scope)
            && filters.Match("event", action => action == happened.Action || action == happened.Action.Split(':')[0])
            && filters.MatchLabels(happened.Attributes)
            && s_actors.All(type => filters.Match(type, value => type == happened.Type && (HasPrefix(happened.ActorId, value) || HasPrefix(happened.Attributes["name"], value))));
    }

    /// <summary>By id, name, NAME.HOST or id prefix, in that order. Replicas on several hosts may share a name, which then means this host's.</summary>
    public static MeshContainer Container(CatalogSnapshot snapshot, string reference)
    {
        if (snapshot.Containers.TryGetValue(reference, out MeshContainer? exact))
        {
            return exact;
        }

        string name = reference.TrimStart('/');
        HostLabels hosts = HostLabels.Of(snapshot.View);
        MeshContainer[] named = [.. snapshot.Containers.Values.Where(container => container.Name == name || hosts.Qualify(container.Name, container.Host) == name)];
        MeshContainer[] found = named.FirstOrDefault(container => container.Host == snapshot.View.Self) is { } local ? [local]
            : named.Length > 0 ? named
            : [.. snapshot.Containers.Values.Where(container => HasPrefix(container.Id, reference))];
        return found switch
        {
            [] => throw ControlException.NotFound($"No such container: {Printable.Shorten(reference)}"),
            [MeshContainer only] => only,
            _ => throw ControlException.BadRequest($"{found.Length} containers of the mesh match {Printable.Shorten(reference)}: give the full id, or NAME.HOST"),
        };
    }

    /// <summary>Reads <c>since</c> or <c>until</c>: Unix seconds with an optional fraction. Null if it is absent.</summary>
    public static DateTimeOffset? Time(string name, string text) =>
        text.Length == 0 ? null
        : decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal seconds) && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond))
        : throw ControlException.BadRequest($"invalid {name} '{Printable.Shorten(text)}': give Unix seconds, such as 1700000000.5");

    private static bool HasPrefix(string text, string prefix) => prefix.Length > 0 && text.StartsWith(prefix, StringComparison.Ordinal);

    private static PortRange Ports(string text) =>
        PortRange.Parse(text) ?? throw DockerFilters.Invalid("expose", text, "a port or range with an optional protocol, such as 80 or 8000-8080/udp");
}
