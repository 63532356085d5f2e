using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Where Docker keeps its files. After a boot they are needed before its API answers, and its options do not always
/// tell, so they are learned while it answers, and stored. Any thread may call it.
/// </summary>
/// <param name="store">Null for a command, which remembers nothing.</param>
/// <param name="readOptions">Reads dockerd's current options.</param>
/// <param name="warn">Told when the store fails. Docker's next answer tries again.</param>
public sealed class EngineDirectories(IDurableStore? store, Func<DockerdConfiguration> readOptions, Action<string> warn)
{
    private const string DefaultRoot = "/var/lib/docker";

    private static readonly byte[] s_key = "docker"u8.ToArray();

    private volatile Learned? _learned = Load(store);
    private volatile string? _failure;

    /// <summary>The data root that Docker last named, unless its options have changed since.</summary>
    public string Root
    {
        get
        {
            DockerdConfiguration options = readOptions();
            return _learned is { } known && known.Options == Summarize(options)
                ? known.Root
                : options.List("data-root").FirstOrDefault(DefaultRoot).Trim('"');
        }
    }

    /// <summary>containerd's state directories: the usual ones, and those seen while Docker last answered.</summary>
    public IEnumerable<string> States => BundleWatch.States.Union(_learned?.States ?? []);

    public static EngineDirectories OfThisHost(IDurableStore? store, Action<string> warn) => new(
        store, () => DockerdConfiguration.Read(DockerdConfiguration.PidFile, DockerdConfiguration.ConfigFile), warn);

    /// <param name="root">The data root that Docker has just named.</param>
    public void Learn(string root)
    {
        try
        {
            ValueArray<string> states = [.. ContainerdStates.Find([]).Order(StringComparer.Ordinal)];
            Learned learned = new(root, Summarize(readOptions()), states);
            _learned = learned;

            // A host that leaves its mesh erases the row.
            if (store is not null && Load(store) != learned)
            {
                store.Commit([new StoreWrite(Buckets.EngineDirectories, s_key, learned.Encode())]);
            }

            _failure = null;
        }
        catch (Exception failure) when (failure is StoreException or IOException)
        {
            if (_failure != failure.Message)
            {
                warn($"Docker's directories cannot be stored for the next boot: {failure.Message}");
            }

            _failure = failure.Message;
        }
    }

    /// <summary>The options that move the data root.</summary>
    private static string Summarize(DockerdConfiguration options) =>
        $"{string.Concat(options.List("data-root"))} {string.Concat(options.List("userns-remap"))}";

    private static Learned? Load(IDurableStore? store)
    {
        try
        {
            return store?.Read(Buckets.EngineDirectories).Select(row => Learned.Decode(row.Value)).FirstOrDefault();
        }
        catch (WireFormatException)
        {
            // Docker's next answer replaces the damaged row.
            return null;
        }
    }

    private sealed record Learned(string Root, string Options, ValueArray<string> States)
    {
        public static Learned Decode(byte[] row)
        {
            WireReader reader = new(row);
            return new(reader.Text(), reader.Text(), [.. reader.Texts()]);
        }

        public byte[] Encode()
        {
            WireWriter writer = new();
            writer.Text(Root);
            writer.Text(Options);
            writer.Texts(States);
            return writer.ToArray();
        }
    }
}
