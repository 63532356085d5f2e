using System.Text;

namespace MeshNet.Messages;

/// <summary>A Compose service on one host, whether its containers run or not.</summary>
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
    }

    /// <summary>Its other names on that network; null if none of its containers has been seen running.</summary>
    public ValueArray<string>? Aliases { get; init; }

    /// <summary>It has the label <c>meshnet.separate-data</c>.</summary>
    public bool HasSeparateData { get; init; }

    /// <summary>Higher than that of every service that the network had when this one appeared on its host.</summary>
    public ulong Since { get; init; }

    /// <summary>A directory on its host's disk in which it keeps data; empty if none is known.</summary>
    public string DataPath { get; init; } = "";

    /// <summary>It has no container any more, but its clients must not go elsewhere.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>It is known to have data that its clients must stay with.</summary>
    public bool IsCopy => this is { Bridge: "", HasSeparateData: false, DataPath.Length: > 0 };

    public IEnumerable<string> Names => (Aliases ?? []).Prepend(Name);

    /// <summary>The value of <see cref="ContainerLabels.LocalData"/> for its containers.</summary>
    public string Title => Printable.Shorten($"{Project}/{Name}");

    internal int TextBytes => Names.Concat([Project, Bridge, DataPath]).Sum(Encoding.UTF8.GetByteCount);

    internal void Write(WireWriter writer)
    {
        writer.Text(Project);
        writer.Text(Name);
        writer.Text(Bridge);
        writer.Texts(Aliases ?? []);
        Flags flags = HasSeparateData ? Flags.SeparateData : Flags.None;
        flags |= IsRemoved ? Flags.Removed : Flags.None;
        flags |= DataPath.Length > 0 ? Flags.Data : Flags.None;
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
            Since = reader.Varint(),
            DataPath = flags.HasFlag(Flags.Data) ? reader.Text() : "",
        };
    }
}
