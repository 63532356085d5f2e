using System.Text;

namespace MeshNet.Messages;

/// <summary>A service on one host, whether its containers run or not.</summary>
/// <param name="Project">Its Compose project; empty for other containers that share a label or an alias.</param>
/// <param name="Bridge">Empty on the mesh network itself; otherwise a local network of the same project.</param>
public sealed record ListedService(string Project, string Name, string Bridge)
{
    [Flags]
    private enum Flags : byte
    {
        None = 0,
        SeparateData = 1,
        Removed = 2,
        Data = 4,
        ProjectOnly = 8,
        VirtualIp = 16,
    }

    /// <summary>Its other names on that network; null if none of its containers has been seen running.</summary>
    public ValueArray<string>? Aliases { get; init; }

    /// <summary>It has the label <c>meshnet.separate-data</c>.</summary>
    public bool HasSeparateData { get; init; }

    /// <summary>Its <see cref="Name"/> does not join it with the containers of other projects.</summary>
    public bool IsProjectOnly { get; init; }

    /// <summary>It has the label <c>meshnet.vip</c>.</summary>
    public bool HasVirtualIp { get; init; }

    /// <summary>Higher than that of every service that the network had when this one appeared on its host.</summary>
    public ulong Since { get; init; }

    /// <summary>A directory or file on its host's disk in which it keeps data; empty if none is known.</summary>
    public string DataPath { get; init; } = "";

    /// <summary>It has no container any more, but its clients must not go elsewhere.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>How many containers it has, running or not; 0 if its host does not say.</summary>
    public int Containers { get; init; }

    /// <summary>A hash of the labels that proxies route by; 0 if its host does not say.</summary>
    public ulong ProxyLabels { get; init; }

    /// <summary>The names in its label <c>meshnet.service</c>.</summary>
    public ValueArray<string> Joins { get; init; }

    /// <summary>It is known to have data that its clients must stay with.</summary>
    public bool IsCopy => this is { Bridge: "", HasSeparateData: false, DataPath.Length: > 0 };

    public IEnumerable<string> Names => (Aliases ?? []).Prepend(Name);

    /// <summary>Its name in <c>meshnet service</c>, and the value of <see cref="ContainerLabels.LocalData"/>.</summary>
    public string Title => TitleOf(Project, Name);

    internal int TextBytes => Names.Concat([Project, Bridge, DataPath, .. Joins]).Sum(Encoding.UTF8.GetByteCount);

    /// <inheritdoc cref="Title"/>
    public static string TitleOf(string project, string name) =>
        Printable.Shorten(project.Length == 0 ? name : $"{project}/{name}");

    internal void Write(WireWriter writer)
    {
        writer.Text(Project);
        writer.Text(Name);
        writer.Text(Bridge);
        writer.Texts(Aliases ?? []);
        Flags flags = HasSeparateData ? Flags.SeparateData : Flags.None;
        flags |= IsRemoved ? Flags.Removed : Flags.None;
        flags |= DataPath.Length > 0 ? Flags.Data : Flags.None;
        flags |= IsProjectOnly ? Flags.ProjectOnly : Flags.None;
        flags |= HasVirtualIp ? Flags.VirtualIp : Flags.None;
        writer.Byte((byte)flags);
        writer.Varint(Since);
        if (flags.HasFlag(Flags.Data))
        {
            writer.Text(DataPath);
        }
    }

    internal static ListedService Read(ref WireReader reader)
    {
        ListedService service = new(reader.Text(), reader.Text(), reader.Text()) { Aliases = [.. reader.Texts()] };
        Flags flags = (Flags)reader.Byte();
        return service with
        {
            HasSeparateData = flags.HasFlag(Flags.SeparateData),
            IsRemoved = flags.HasFlag(Flags.Removed),
            IsProjectOnly = flags.HasFlag(Flags.ProjectOnly),
            HasVirtualIp = flags.HasFlag(Flags.VirtualIp),
            Since = reader.Varint(),
            DataPath = flags.HasFlag(Flags.Data) ? reader.Text() : "",
        };
    }

    /// <summary>Encodes the fields that follow the whole list. They have a length, so more can be added.</summary>
    internal byte[] EncodeDetails()
    {
        WireWriter writer = new();
        writer.Varint((ulong)Containers);
        writer.Varint(ProxyLabels);
        writer.Texts(Joins);
        return writer.ToArray();
    }

    internal ListedService WithDetails(ReadOnlySpan<byte> details)
    {
        WireReader reader = new(details);
        return this with
        {
            Containers = (int)Math.Min(reader.Varint(), ushort.MaxValue),
            ProxyLabels = reader.Varint(),
            Joins = [.. reader.Texts()],
        };
    }
}
