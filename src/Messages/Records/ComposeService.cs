using System.Text;

namespace MeshNet.Messages;

/// <summary>A Compose service that has containers on one host, running or not.</summary>
/// <param name="Bridge">Empty on the mesh network itself; otherwise a local network of the same project.</param>
public sealed record ComposeService(string Project, string Name, string Bridge)
{
    /// <summary>Its other names on that network; null if none of its containers has been seen running.</summary>
    public ValueArray<string>? Aliases { get; init; }

    /// <summary>It has the label <c>meshnet.separate-data</c>.</summary>
    public bool HasSeparateData { get; init; }

    /// <summary>Higher than that of every service that the network had when this one appeared on its host.</summary>
    public ulong Since { get; init; }

    public IEnumerable<string> Names => (Aliases ?? []).Prepend(Name);

    /// <summary>The value of <see cref="ContainerLabels.LocalData"/> for its containers.</summary>
    public string Title => Printable.Shorten($"{Project}/{Name}");

    internal int TextBytes => Names.Append(Project).Append(Bridge).Sum(Encoding.UTF8.GetByteCount);

    internal void Write(WireWriter writer)
    {
        writer.Text(Project);
        writer.Text(Name);
        writer.Text(Bridge);
        writer.Texts(Aliases ?? []);
        writer.Boolean(HasSeparateData);
        writer.Varint(Since);
    }

    internal static ComposeService Read(ref WireReader reader) => new(reader.Text(), reader.Text(), reader.Text())
    {
        Aliases = [.. reader.Texts()],
        HasSeparateData = reader.Boolean(),
        Since = reader.Varint(),
    };
}
