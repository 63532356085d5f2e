namespace MeshNet.Protocol.Ingress;

/// <summary>Parses the label <c>meshnet.ingress</c>: comma-separated ports in the notation of <c>-p</c>, perhaps with their hosts. "80:8080/tcp, 53/udp@edge1+edge2".</summary>
public static class IngressLabel
{
    /// <limit of="Containers" beyond="a problem in status">Ports in <c>meshnet.ingress</c></limit>
    public const int PortsMax = 16;

    /// <limit of="Containers" beyond="a problem in status">Characters in the host names of one port in <c>meshnet.ingress</c></limit>
    public const int HostsLengthMax = 255;

    /// <returns>The ports that can be read, and what is wrong with the others.</returns>
    public static (ImmutableArray<IngressPort> Ports, string? Problem) Read(string text)
    {
        List<IngressPort> ports = [];
        string? problem = null;
        foreach (string entry in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (Port(entry) is not { } port)
            {
                string hosts = entry.Contains('@', StringComparison.Ordinal) ? $", and then hosts like '@edge1+edge2', in at most {HostsLengthMax} characters" : "";
                problem ??= $"has the invalid entry '{entry}', which is ignored: write it like '80:8080/tcp', host port first{hosts}";
            }
            else if (ports.Exists(other => other.Place == port.Place))
            {
                problem ??= $"has port {port.Place} twice, and only the first applies: leave one out";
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

        return ([.. ports.Take(PortsMax).OrderBy(port => port.Hosts is not null)], problem);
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

    private static IngressPort? Numbers(string entry)
    {
        string[] halves = entry.Split('/');
        string protocol = halves.Length == 1 ? "tcp" : halves[1];
        ushort[] numbers = [.. halves[0].Split(':').Select(Number)];
        return halves.Length > 2 || protocol is not ("tcp" or "udp") || numbers.Length > 2 || numbers.Contains((ushort)0)
            ? null
            : new(protocol, numbers[0], numbers[^1]);
    }

    /// <summary>0 if it is not a port number.</summary>
    private static ushort Number(string digits) =>
        ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) ? number : (ushort)0;
}
