using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Links;

/// <summary>What to change on a link; null leaves a property as it is.</summary>
public sealed record LinkChange
{
    public bool? Up { get; init; }

    public int? Mtu { get; init; }

    /// <summary>The master's index; 0 removes the link from its master.</summary>
    public int? MasterIndex { get; init; }

    public MacAddress? Mac { get; init; }

    /// <summary>Whether a bridge port is blocked from other isolated ports. The link must be enslaved already.</summary>
    public bool? Isolated { get; init; }

    /// <summary>Whether a frame may leave by the bridge port on which it arrived. The link must be enslaved already.</summary>
    public bool? Hairpin { get; init; }

    /// <summary>At most 255 bytes of UTF-8; empty removes it.</summary>
    public string? Alias { get; init; }

    public uint? Group { get; init; }

    /// <summary>The namespace to move the link to. It arrives down, without addresses.</summary>
    public NetworkNamespace? Namespace { get; init; }

    /// <summary>In ip-link syntax: "up, mtu 1450".</summary>
    public override string ToString()
    {
        string?[] parts =
        [
            Up is { } up ? up ? "up" : "down" : null,
            Mtu is { } mtu ? $"mtu {mtu}" : null,
            MasterIndex is { } master ? $"master {master}" : null,
            Mac is { } mac ? $"address {mac}" : null,
            Isolated is { } isolated ? isolated ? "isolated" : "not isolated" : null,
            Hairpin is { } hairpin ? hairpin ? "hairpin on" : "hairpin off" : null,
            Alias is { } alias ? $"alias '{alias}'" : null,
            Group is { } group ? $"group {group}" : null,
            Namespace is { } target ? $"in {target.Description}" : null,
        ];
        return string.Join(", ", parts.Where(part => part is not null));
    }
}
