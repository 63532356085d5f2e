namespace MeshNet.Protocol.Ingress;

/// <summary>Parses the label <c>meshnet.ingress</c>: comma-separated ports in the notation of <c>-p</c>, perhaps with their hosts. "80:8080/tcp, 53/udp@edge1+edge2".</summary>
public static class IngressLabel
{
    /// <limit of="Containers" beyond="a problem in status">Ports and ranges in <c>meshnet.ingress</c></limit>
    public const int PortsMax = 16;

    /// <limit of="Containers" beyond="a problem in status">Characters in the host names of one port in <c>meshnet.ingress</c></limit>
    public const int HostsLengthMax = 255;

    /// <summary>nftables cannot add an offset to a port, so such a range needs a map entry for each port.</summary>
    /// <limit of="Containers" beyond="a problem in status">
    /// Ports in an ingress range that has other numbers in the container
    /// </limit>
    public const int ShiftedMax = 1024;

    /// <returns>The ports that can be read, and what is wrong with the others.</returns>
    public static (ImmutableArray<IngressPort> Ports, string? Problem) Read(string text)
    {
        List<IngressPort> ports = [];
        string? problem = null;
        foreach (string entry in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (Port(entry) is not { } port)
            {
                problem ??= $"has the invalid entry '{entry}', which is ignored: {AdviceFor(entry)}";
            }
            else if (port.Port != port.ContainerPort && port.Ports.Count > ShiftedMax)
            {
                problem ??= $"has the entry '{entry}', which is ignored: a range of more than {ShiftedMax} ports needs "
                    + $"the same numbers on the host and in the container, like '{port.Place}'";
            }
            else if (ports.FindIndex(other => other.Ports.Overlaps(port.Ports)) is >= 0 and int earlier)
            {
                int shared = Math.Max(port.Port, ports[earlier].Port);
                problem ??= $"has port {shared}/{port.Protocol} twice, and only the first applies: leave one out";
            }
            else
            {
                ports.Add(port);
            }
        }

        if (ports.Count == 0)
        {
            problem ??= "is empty: write it like '80:8080/tcp', or leave it out";
        }
        else if (ports.Count > PortsMax)
        {
            problem ??= $"has {ports.Count} ports, and only the first {PortsMax} apply: use fewer";
        }

        return ([.. ports.Take(PortsMax).OrderBy(port => port.EncodedHosts is not null)], problem);
    }

    /// <summary>Null if the entry is invalid.</summary>
    private static IngressPort? Port(string entry) => entry.ToLowerInvariant().Split('@', StringSplitOptions.TrimEntries) switch
    {
        [string numbers] => Numbers(numbers),
        [string numbers, { Length: <= HostsLengthMax } hosts] when hosts.Split('+', StringSplitOptions.TrimEntries) is var names && names.All(IsHostName) =>
            Numbers(numbers) is { } port ? port with { Hosts = string.Join('+', names) } : null,
        _ => null,
    };

    private static bool IsHostName(string name) => name.Length > 0 && name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_');

    private static string AdviceFor(string entry)
    {
        string[] halves = entry.Split('@');
        string advice = halves[0].Contains('-', StringComparison.Ordinal)
            ? "write a range like '27000-27019/udp', or two of equal length like '8000-8009:9000-9009/tcp'"
            : "write it like '80:8080/tcp', host port first";
        return halves.Length == 1
            ? advice
            : $"{advice}, and then hosts or edges like '@host1+host2', in at most {HostsLengthMax} characters";
    }

    private static IngressPort? Numbers(string entry)
    {
        string[] sides = entry.Split(':', 2);
        if (PortRange.ParseLabel(sides[^1]) is not { Protocol: "tcp" or "udp" } inside)
        {
            return null;
        }

        PortRange? outside = sides.Length == 1 ? inside : PortRange.ParseLabel($"{sides[0]}/{inside.Protocol}");
        return outside is { } ports && ports.Count == inside.Count
            ? new(ports.Protocol, ports.First, inside.First) { Further = (ushort)(ports.Count - 1) }
            : null;
    }
}
