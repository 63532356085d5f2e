namespace MeshNet.Protocol.Dns;

/// <summary>An SRV query name: <c>_80._tcp.web</c> (RFC 2782).</summary>
/// <param name="Host">The name after the port and protocol labels.</param>
public readonly record struct ServiceName(ushort Port, NameText Protocol, NameText Host)
{
    /// <param name="name">In lower case, without the final dot.</param>
    public static bool TryParse(NameText name, out ServiceName service)
    {
        service = default;
        Span<Range> parts = stackalloc Range[3];
        if (name.Span.Split(parts, '.') < parts.Length
            || name.Span[parts[0]] is not ['_', .. var number]
            || name.Span[parts[1]] is not ['_', ..]
            || !ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
        {
            return false;
        }

        service = new(port, name[parts[1]][1..], name[parts[2]]);
        return true;
    }
}
