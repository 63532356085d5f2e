using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Networks;

/// <summary>Describes conflicts from concurrent claims on two hosts: the loser and the remedy (R16).</summary>
public static class Conflicts
{
    /// <param name="self">The node whose local subnets are checked against the networks; each node checks its own.</param>
    public static ImmutableArray<Problem> Of(NetworkTable table, NodeId self)
    {
        ImmutableArray<Problem>.Builder problems = ImmutableArray.CreateBuilder<Problem>();
        ImmutableArray<NetworkView> disputed = table.Disputed;
        foreach (NetworkView network in disputed)
        {
            if (network.NameLoses)
            {
                problems.Add(ConflictProblems.NetworkName.Raise(
                    network.Record.Name, (network: network.Record.Name, subnets: $"{network.Record.Subnets}", host: table.CreatedOn(network))));
            }

            EndpointTable endpoints = table.Endpoints(network.Id);
            foreach (EndpointView endpoint in endpoints.NameLosers.Values.Where(one => !AwaitsRejoin(endpoints, one)))
            {
                EndpointRecord record = endpoint.Record;
                problems.Add(ConflictProblems.ContainerName.Raise(
                    record.Name, (container: record.Name, address: network.Record.TextOf(record.Address), host: table.NameOf(endpoint.Owner), network: network.Record.Name)));
            }
        }

        foreach (NetworkView network in disputed)
        {
            if (table.SubnetWinner(network.Id) is { } winner)
            {
                problems.Add(ConflictProblems.Subnet.Raise(network.Record.Name, (network: network.Title, host: table.CreatedOn(network), winner: winner.Title)));
            }
        }

        if (table.Taken.TryGetValue(self, out HostSubnetsRecord? here))
        {
            IEnumerable<NetworkView> overlapping = here.Subnets.SelectMany(taken => table.Overlapping(taken.Subnet))
                .Concat(here.Ipv6.SelectMany(taken => table.Overlapping(taken.Subnet)));
            problems.AddRange(
                from network in overlapping.DistinctBy(network => network.Id)
                where !network.IsIpamOnly && !network.Closing
                orderby network.Id
                from overlap in Overlaps(network.Record, here)
                select ConflictProblems.HostSubnet.Raise(network.Record.Name, (network: network.Record.Name, subnet: overlap.Subnet, other: overlap.Other)));
        }

        return problems.ToImmutable();

        // A restored container and its own former records are not several containers.
        bool AwaitsRejoin(EndpointTable endpoints, EndpointView loser) =>
            table.Attributes.Keys.Any(host => WasOnce(host, loser.Owner))
            || endpoints.Named(loser.Name).Any(winner => !winner.NameLoses && WasOnce(loser.Owner, winner.Owner));

        bool WasOnce(NodeId host, NodeId former) =>
            table.Attributes.GetValueOrDefault(host, AttributesRecord.None).NamesFormer(former);
    }

    /// <summary>The first overlap of each address family.</summary>
    internal static IEnumerable<(string Subnet, string Other)> Overlaps(NetworkRecord network, HostSubnetsRecord here) =>
    [
        .. network.Ipv4Subnets.All.SelectMany(subnet => here.Subnets.Where(taken => taken.Subnet.Overlaps(subnet))
            .Select(taken => ($"{subnet}", $"{taken.Subnet} of {taken.Holder}"))).Take(1),
        .. here.Ipv6.Where(taken => network.Ipv6?.Overlaps(taken.Subnet) == true).Take(1)
            .Select(taken => ($"{network.Ipv6}", $"{taken.Subnet} of {taken.Holder}")),
    ];
}
