namespace MeshNet.Docker.Import.Bridges;

/// <summary>Compares a host after a move with what it was before. Pure.</summary>
internal static class Differences
{
    /// <param name="wanted">The network as planned. Its automatic subnets are missing.</param>
    public static IEnumerable<string> OfNetwork(LocalNetwork wanted, LocalNetwork? now)
    {
        if (now?.Driver != wanted.Driver)
        {
            return [$"Docker has no network {wanted.Name} with the driver {wanted.Driver}"];
        }

        IEnumerable<string> gateways = wanted.Pools.Where(pool => pool.Gateway.Length > 0).Select(pool => pool.Gateway);
        IEnumerable<string> missing =
        [
            .. wanted.EnablesIpv4 && !now.EnablesIpv4 ? ["IPv4"] : Array.Empty<string>(),
            .. wanted.EnablesIpv6 && !now.EnablesIpv6 ? ["IPv6"] : Array.Empty<string>(),
            .. wanted.Subnets.Except(now.Subnets).Select(subnet => $"the subnet {subnet}"),
            .. gateways.Except(now.Pools.Select(Addressing.GatewayOf)).Select(gateway => $"the gateway {gateway}"),
        ];
        return missing.Select(what => $"network {wanted.Name} lacks {what}");
    }

    /// <summary>It ran, and has ended without a restart policy that would bring it back.</summary>
    public static bool HasExited(HostContainer then, HostContainer now) => IsSteady(then) && !now.Running;

    /// <param name="earlier">The container a moment ago.</param>
    /// <param name="refusal">Why Docker has not started it; null if it has.</param>
    /// <returns>Phrases whose subject is the container.</returns>
    public static IEnumerable<string> OfContainer(
        HostContainer then, HostContainer earlier, HostContainer now, string? refusal)
    {
        foreach (Attachment attachment in then.Attachments)
        {
            if (OfAttachment(attachment, now.On(attachment.Network), IsSteady(now)) is { } difference)
            {
                yield return $"{difference} network {attachment.Network}";
            }
        }

        string logs = ShellCommand.Of($"docker logs {now.Name}");
        if (HasExited(then, now))
        {
            yield return refusal is null ? $"has exited (see '{logs}')" : $"does not start: {refusal}";
        }
        else if (IsSteady(then) && (now.Restarting || now.StartedAt != earlier.StartedAt))
        {
            yield return $"keeps restarting (see '{logs}')";
        }
        else if (IsSteady(then))
        {
            foreach (HostPort port in then.Ports.Where(port => SuccessorOf(port, now) is null))
            {
                yield return $"has lost the host port {port.Number}";
            }

            if (then.Health == EndpointHealth.Healthy && now.Health == EndpointHealth.Unhealthy)
            {
                yield return "has become unhealthy";
            }
        }
    }

    /// <summary>The same published port after a move; null if it is gone.</summary>
    public static HostPort? SuccessorOf(HostPort port, HostContainer now) => now.Ports.FirstOrDefault(
        other => (port.IsRandom ? other with { Number = port.Number } : other) == port);

    private static bool IsSteady(HostContainer container) => container is { Running: true, Restarting: false };

    private static string? OfAttachment(Attachment then, Attachment? now, bool runs) => now switch
    {
        null => "is not on",
        _ when then.Options.Except(now.Options).FirstOrDefault() is { } lost => $"has lost {lost} on",
        _ when now.FixedAddresses.Except(then.FixedAddresses).FirstOrDefault() is { } pinned =>
            $"has got the fixed address {pinned} on",
        _ when then.MacAddress != now.MacAddress => "has another MAC address on",
        { Address: "" } when runs && then.Address.Length > 0 => "has no IPv4 address on",
        { Ipv6Address: "" } when runs && then.Ipv6Address.Length > 0 => "has no IPv6 address on",
        _ => null,
    };
}
