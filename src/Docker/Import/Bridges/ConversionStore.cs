using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MeshNet.Linux.Files;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// The conversion records, a file for each network. They are not in the daemon's database, because a plan needs them
/// while the daemon is down, and a host that leaves the mesh must still get its bridge back.
/// </summary>
/// <exception cref="IOException">From every operation.</exception>
public sealed class ConversionStore(string stateDirectory)
{
    private const string Extension = ".json";
    private const string CopyPrefix = "local-kv.db.before-";

    private readonly string _directory = Path.Combine(stateDirectory, "imports");

    public ImmutableArray<ConversionRecord> ReadAll() => Directory.Exists(_directory)
        ? [.. Directory.GetFiles(_directory, $"*{Extension}").Order(StringComparer.Ordinal).Select(ReadFile)]
        : [];

    /// <summary>Replaces a record atomically, and so that it survives a power cut.</summary>
    public void Write(ConversionRecord record)
    {
        if (!Directory.Exists(_directory))
        {
            Directory.CreateDirectory(
                _directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            LinuxFile.SyncDirectory(stateDirectory);
        }

        string path = PathOf(record.Bridge.Name);
        using (FileStream file = new($"{path}.new", FileMode.Create))
        {
            JsonSerializer.Serialize(file, record, ConversionJson.Default.ConversionRecord);
            file.Flush(flushToDisk: true);
        }

        File.Move($"{path}.new", path, overwrite: true);
        LinuxFile.SyncDirectory(_directory);
    }

    /// <summary>Where Docker's database is saved before the repair of a <see cref="HalfRemovedBridge"/>.</summary>
    public string CopyOfDatabase(string networkId) =>
        Path.Combine(_directory, CopyPrefix + string.Concat(networkId.Where(char.IsAsciiHexDigit).Take(12)));

    /// <summary>Those copies, each with the short id of its network.</summary>
    public IEnumerable<(string NetworkId, string Path)> ListCopiesOfDatabase() =>
        from path in Directory.Exists(_directory) ? Directory.GetFiles(_directory, $"{CopyPrefix}*") : []
        let id = Path.GetFileName(path)[CopyPrefix.Length..]
        where id.All(char.IsAsciiHexDigit)
        select (id, path);

    public void Delete(string network)
    {
        File.Delete(PathOf(network));
        LinuxFile.SyncDirectory(_directory);
    }

    /// <exception cref="JsonException">It is not a record.</exception>
    internal static ConversionRecord Parse(byte[] json)
    {
        ConversionRecord? record = JsonSerializer.Deserialize(json, ConversionJson.Default.ConversionRecord);
        bool isWhole = record is { Step: not null, Choices: not null }
            && record.Bridge.Pools.All(pool => IPNetwork.TryParse(pool?.Subnet, out _))
            && record.Containers.All(one => one is { Dependencies.IsDefault: false, BoundAddresses.IsDefault: false });
        return isWhole ? record! : throw new JsonException("a subnet or a container is incomplete");
    }

    private static ConversionRecord ReadFile(string path)
    {
        try
        {
            return Parse(File.ReadAllBytes(path));
        }
        catch (JsonException damage)
        {
            throw new IOException($"{path} is damaged ({damage.Message}): correct or remove it", damage);
        }
    }

    /// <summary>A network's name can be longer than a file's, and can contain any character.</summary>
    private string PathOf(string network) => Path.Combine(
        _directory, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(network)), 0, 8) + Extension);
}
