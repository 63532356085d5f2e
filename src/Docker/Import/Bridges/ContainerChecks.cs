using MeshNet.Contracts;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Finds what a mesh network would refuse of a bridge's containers, or would treat differently.</summary>
/// <param name="others">What is already on that network.</param>
internal sealed class ContainerChecks(string network, ImmutableArray<NetworkUserRow> others, Findings findings)
{
    private const string SeparateDataLabel = EngineNames.SeparateDataLabel;
    private const string DockerOption = "com.docker.network.";
    private const string InterfaceNameOption = DockerOption + "endpoint.ifname=";

    /// <inheritdoc cref="DriverOptions.OwnHostFirst"/>
    public bool IsOwnHostFirst { get; init; }

    public void CheckNames(ImmutableArray<HostContainer> containers, bool sharesNames)
    {
        HostContainer[] members = [.. containers.Where(container => container.On(network) is not null)];
        foreach (HostContainer container in members)
        {
            bool isReplica = sharesNames || EndpointNames.IsGenerated(container.Name, container.Labels);
            NetworkUserRow? rival = others.FirstOrDefault(other =>
                IsSame(other.Name, container.Name) && !(isReplica && (other.IsReplica || sharesNames)));
            if (rival is not null)
            {
                findings.Block(
                    "name-taken",
                    $"container {container.Name} has the name of {Title(rival)}, and a name must be unique in a mesh "
                        + "network: rename one of them, in a Compose file by changing or removing container_name");
            }
            else
            {
                CheckAliases(container);
            }
        }

        foreach (IGrouping<string, HostContainer> same in members
            .GroupBy(container => container.Name, StringComparer.OrdinalIgnoreCase).Where(same => same.Count() > 1))
        {
            string names = string.Join(" and ", same.Select(container => container.Name));
            findings.Block("name-taken", $"containers {names} have one name, as the mesh ignores case: rename one");
        }

        findings.Warn(
            "container-name",
            members.Where(container => !sharesNames && HasOwnName(container)),
            "container_name must be unique across hosts, so the same Compose file will not start on a second host. "
                + "Remove container_name from a service that is to run on several");
        findings.Warn(
            "local-data",
            members.Where(SplitsData),
            "volumes stay on their host. If you start the same Compose service on a second host, each host's clients "
                + $"use only their own copy. Run it on one host only, or label it {SeparateDataLabel}=true");
    }

    public void CheckSettings(ImmutableArray<HostContainer> containers)
    {
        foreach (HostContainer container in containers)
        {
            foreach (string option in container.On(network)?.ValuesOf("--driver-opt").Where(IsRefused) ?? [])
            {
                findings.Block(
                    "container-option",
                    $"container {container.Name} has the driver option {option}, which a mesh network refuses: create "
                        + "it again without that");
            }
        }

        findings.Warn(
            "mesh-features",
            containers.Where(container => container.On(network) is not null
                && container.Labels.Keys.Any(label => label is EngineNames.AllowLabel or EngineNames.IngressLabel)),
            $"{EngineNames.AllowLabel} and {EngineNames.IngressLabel} do nothing on a bridge, and begin to apply here");
        findings.Warn(
            "foreign-addresses",
            containers.Where(container => container.On(network) is { } attachment
                && (container.ConfiguresInterfaces || attachment.ValuesOf("--link-local-ip").Any())),
            "packets from other addresses than a container's own are dropped. Routing without NAT, floating IPs and "
                + "--link-local-ip need -o spoofing=allow");
    }

    /// <summary>A name that a container resolves on a private network may begin to lead to another host.</summary>
    public void CheckOtherNetworks(ImmutableArray<HostContainer> containers, HostSurvey host)
    {
        IEnumerable<(string Name, string Network, string Other)> shadowed =
            from container in containers
            where container.On(network) is not null
            from attachment in container.Attachments
            from neighbour in host.Containers
            where neighbour.On(network) is null && neighbour.On(attachment.Network) is not null
            from name in neighbour.On(attachment.Network)!.ValuesOf("--alias").Append(neighbour.Name)
            from other in others
            where other.Aliases.Append(other.Name).Any(known => IsSame(known, name))
            select (name, attachment.Network, Title(other));
        foreach ((string name, string local, string other) in shadowed.Distinct())
        {
            findings.Warn(
                "shadowed-name",
                $"containers that are on both {local} and {network} may reach {other} by the name {name}, instead of "
                    + $"the container on {local}: rename one");
        }
    }

    public void CheckAddresses(ImmutableArray<HostContainer> containers, Addressing addressing)
    {
        foreach (HostContainer container in containers)
        {
            if (container.On(network) is { } attachment && AddressError(attachment, addressing) is { } error)
            {
                findings.Block("fixed-address", $"container {container.Name} has the fixed address {error}");
            }
        }
    }

    public static string Title(NetworkUserRow user) =>
        (user.Name.Length > 0 ? user.Name : "a stopped container") + (user.Host.Length > 0 ? $" on {user.Host}" : "");

    private static string? AddressError(Attachment attachment, Addressing addressing)
    {
        foreach (string address in attachment.FixedAddresses.Select(text => $"{IPAddress.Parse(text)}"))
        {
            if (!addressing.Contains(address))
            {
                return $"{address}, which is outside the new network's subnets: give it one inside them, or none";
            }

            if (addressing.Taken.TryGetValue(address, out string? holder))
            {
                return $"{address}, which {holder} has in the mesh network: give one of them another address";
            }
        }

        bool hasIpv4 = addressing.Pools.Any(pool => !Addressing.IsIpv6(pool.Subnet));
        string ipv6 = attachment.FixedIpv6Address;
        string paired = addressing.CounterpartOf(attachment.FixedAddress);
        if (ipv6.Length == 0 || !hasIpv4 || $"{IPAddress.Parse(ipv6)}" == paired)
        {
            return null;
        }

        string cure = paired.Length > 0 ? $"change it to {paired}" : "also give it the matching IPv4 address";
        return $"{ipv6}, but on a mesh network the IPv6 address follows from the IPv4 address: {cure}, or leave it out";
    }

    private void CheckAliases(HostContainer container)
    {
        string[] names = [container.Name, .. container.On(network)!.ValuesOf("--alias")];
        (string Name, NetworkUserRow Other)[] shared =
        [
            .. from name in names
               from other in others
               where other.Aliases.Append(other.Name).Any(known => IsSame(known, name))
               select (name, other),
        ];
        if (shared.Length == 0)
        {
            return;
        }

        string both = string.Join(", ", shared.Select(one => one.Name).Distinct());
        string whom = Printable.List([.. shared.Select(one => Title(one.Other)).Distinct()]);
        string message = $"container {container.Name} will share the name {both} with {whom}";
        message += (IsOwnHostFirst, container.Project) switch
        {
            (true, _) => ". Clients keep to their own host's containers, but those on a third host may reach either",
            (_, null) => ", and clients reach either",
            _ => $". Project {container.Project} keeps to its own containers, but other clients may reach either",
        };
        if (SplitsData(container))
        {
            findings.Warn(
                "split-data",
                $"{message}. It has a local volume, so each client stays with one host: stop or rename one, or label "
                    + $"them {SeparateDataLabel}=true");
        }
        else
        {
            findings.Warn("shared-name", $"{message}: rename one, unless they are replicas");
        }
    }

    private static bool SplitsData(HostContainer container) => container is { KeepsData: true, Project: not null }
        && SwitchLabel.Read(container.Labels, SeparateDataLabel) != true;

    private static bool HasOwnName(HostContainer container) => container.Project is not null
        && !ComposeNames.IsGenerated(container.Name, container.Labels)
        && !ComposeNames.IsOneOff(container.Name);

    private static bool IsRefused(string option) => !option.StartsWith(DockerOption, StringComparison.Ordinal)
        || option.StartsWith(InterfaceNameOption, StringComparison.Ordinal);

    private static bool IsSame(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);
}
