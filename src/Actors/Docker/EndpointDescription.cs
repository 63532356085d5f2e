using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker;

/// <summary>Converts an inspected container into descriptions of its mesh endpoints.</summary>
public static class EndpointDescription
{
    /// <summary>The descriptions that differ from what the view has.</summary>
    /// <param name="ports">The ports that the container exposes.</param>
    /// <param name="ingress">Its ingress ports, which every host forwards to it.</param>
    /// <param name="labels">Its labels that are replicated.</param>
    public static IEnumerable<DescribeEndpoint> Of(
        EngineContainerDetails container,
        ImmutableArray<PortRange> ports,
        ImmutableArray<IngressPort> ingress,
        ContainerLabels labels,
        MeshView view)
    {
        // The container is already running, so omit oversized names rather than reject the whole description.
        string name = TextLimits.Fitting([container.Name]).FirstOrDefault("");
        LabelRequest? label = LabelRequest.Read(EngineNames.NoneMode, container.Labels);
        labels = WithSettings(labels, container, label);
        string[] services = container.Labels.Services();
        string[] asSender = ComposeJob.NamesAsSender(container.Labels);
        foreach (EngineEndpoint endpoint in container.Endpoints)
        {
            if (endpoint.EndpointId.Length == 0 || !view.Bindings.TryGetValue(endpoint.NetworkId, out NetworkId network))
            {
                continue;
            }

            bool isJob = ComposeJob.IsJobOn(container, endpoint);
            ImmutableArray<string> aliases = [.. endpoint.Aliases, .. services, .. isJob ? asSender : []];
            DescribeEndpoint described = Describe(EndpointId.Parse(endpoint.EndpointId), aliases);
            described = described with { IsJob = isJob, Allow = PolicyOn(network) };
            if (LacksIpv6(endpoint, view.Networks.GetValueOrDefault(network)?.Record))
            {
                described = described with { Labels = labels.With(ContainerLabels.Ipv6Off, "true") };
            }

            if (!Agrees(view, network, described))
            {
                yield return described;
            }
        }

        if (label is null)
        {
            yield break;
        }

        foreach (EndpointId labelled in label.EndpointsOf(container.Id))
        {
            DescribeEndpoint described = Describe(labelled, [.. label.Aliases, container.Hostname, .. asSender]);
            described = described with { IsJob = ComposeJob.IsJob(container.Labels) };
            foreach (NetworkView network in view.Networks.Values.Where(network => network.Endpoints.ContainsKey(labelled)))
            {
                described = described with { Allow = PolicyOn(network.Id) };
                if (!Agrees(view, network.Id, described))
                {
                    yield return described;
                }
            }
        }

        ImmutableArray<AllowRule>? PolicyOn(NetworkId network) =>
            EffectiveLabels.PolicyOf(container.Labels, view.Networks.GetValueOrDefault(network)?.Record);

        DescribeEndpoint Describe(EndpointId endpoint, ImmutableArray<string> aliases) =>
            new(endpoint, name, container.Id, TextLimits.Fitting(Names(container.Name, container.Id, aliases)), container.Health)
            {
                IsNameGenerated = EndpointNames.IsGenerated(name, container.Labels),
                Ports = ports,
                Ingress = ingress,
                Labels = labels,
            };
    }

    /// <summary>Why one of the container's names is omitted; null if none is.</summary>
    public static string? FindExcess(EngineContainerDetails container) =>
        TextLimits.Check("container name", [container.Name])
        ?? TextLimits.Check("alias", container.Endpoints.SelectMany(endpoint => endpoint.Aliases).Concat(container.Labels.Items(EngineNames.ServiceLabel)));

    /// <summary>The aliases plus the container's short id, which Docker also resolves.</summary>
    public static ImmutableArray<string> Names(string containerName, string containerId, ImmutableArray<string> aliases) =>
    [
        .. aliases
            .Append(EndpointRecord.ShortId(containerId))
            .Where(alias => alias.Length > 0 && !NameComparer.AreOne(alias, containerName))
            .Distinct(NameComparer.Instance),
    ];

    private static ContainerLabels WithSettings(
        ContainerLabels labels, EngineContainerDetails container, LabelRequest? request)
    {
        if (container.IsIpv6Off)
        {
            labels = labels.With(ContainerLabels.Ipv6Off, "true");
        }

        if (container.Labels.TryGetValue(EffectiveLabels.Misspelt + EngineNames.AllowLabel, out string? wrong))
        {
            labels = labels.With(ContainerLabels.MisspeltAllow, Printable.Shorten(wrong));
        }

        // The chosen ports count even before they are open, so that a restart of the daemon changes no record.
        IEnumerable<EnginePort> chosen = container.Ports.Concat(request?.Ports ?? []).Where(port => !port.IsRandom);
        string published = PublishedBy(chosen.Concat(container.ListedPorts));
        return published.Length == 0 ? labels : labels.With(ContainerLabels.Published, published)
            .With(ContainerLabels.Mappings, MappedPorts.Describe(chosen, container.ListedPorts));
    }

    /// <summary>Several sysctls make Docker leave the address out, so its own report decides.</summary>
    private static bool LacksIpv6(EngineEndpoint endpoint, NetworkRecord? network) =>
        network?.Ipv6 is not null && endpoint is { Address.Length: > 0, Ipv6Address: "" };

    private static string PublishedBy(IEnumerable<EnginePort> bindings)
    {
        IEnumerable<string> ports =
            bindings.Select(one => string.Join('/', one.ContainerPort.Split('/').Skip(1).Prepend(one.HostPort)));
        return string.Join(',', ExposedPorts.Gather(ports).Take(ExposedPorts.RangesMax));
    }

    private static EndpointKind KindOf(NetworkView network, DescribeEndpoint described) =>
        described.IsJob ? EndpointKind.Job : EndpointNames.KindOf(network, described.IsNameGenerated);

    /// <summary>False for an endpoint that is not in the view yet, because the view may lag.</summary>
    private static bool Agrees(MeshView view, NetworkId network, DescribeEndpoint described) =>
        view.Networks.TryGetValue(network, out NetworkView? known)
            && known.Endpoints.TryGetValue(described.Endpoint, out EndpointView? endpoint)
            && endpoint.Record is var record
            && record.Name == described.Name
            && record.Kind == KindOf(known, described)
            && record.ContainerId == described.ContainerId
            && record.Labels.WithEgress(null) == described.Labels.WithEgress(null)
            && record.Health == described.Health
            && record.Aliases.SequenceEqual(described.Aliases)
            && record.Ports.SequenceEqual(described.Ports)
            && record.Allow.HasValue == described.Allow.HasValue
            && (record.Allow ?? []).SequenceEqual(described.Allow ?? [])
            && record.Ingress.Select(port => port with { Since = 0 }).SequenceEqual(described.Ingress);
}
