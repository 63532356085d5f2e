using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MeshNet.Linux.Files;
using Microsoft.Win32.SafeHandles;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// The conversion records, a file for each network. They are not in the daemon's database, because the command that
/// writes them must be able to restore a bridge while the daemon is down.
/// </summary>
/// <exception cref="IOException">From every operation.</exception>
public sealed class ConversionStore(string stateDirectory)
{
    private const string Extension = ".json";

    private readonly string _directory = Path.Combine(stateDirectory, "imports");

    public ImmutableArray<ConversionRecord> ReadAll() => Directory.Exists(_directory)
        ? [.. Directory.GetFiles(_directory, $"*{Extension}").Order(StringComparer.Ordinal).Select(ReadFile)]
        : [];

    /// <summary>Replaces a record atomically, and so that it survives a power cut.</summary>
    public void Write(ConversionRecord record)
    {
        string path = PathOf(record.Bridge.Name);
        using (FileStream file = new($"{path}.new", FileMode.Create))
        {
            JsonSerializer.Serialize(file, record, ConversionJson.Default.ConversionRecord);
            file.Flush(flushToDisk: true);
        }

        File.Move($"{path}.new", path, overwrite: true);
        LinuxFile.SyncDirectory(_directory);
    }

    public void Delete(string network)
    {
        File.Delete(PathOf(network));
        LinuxFile.SyncDirectory(_directory);
    }

    /// <summary>
    /// Takes the lock that a running conversion holds, and that the kernel releases when it is killed.
    /// </summary>
    /// <returns>Null if another process has it.</returns>
    public IDisposable? TryLock()
    {
        if (!Directory.Exists(_directory))
        {
            Directory.CreateDirectory(
                _directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            LinuxFile.SyncDirectory(stateDirectory);
        }

        HeldLock held = new(LinuxFile.Open(Path.Combine(_directory, "lock")));
        if (LinuxFile.TryLock(held.File))
        {
            return held;
        }

        held.File.Dispose();
        return null;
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

    private sealed record HeldLock(SafeFileHandle File) : IDisposable
    {
        /// <summary>Closing is not enough: a program that is being started has a copy of the descriptor.</summary>
        public void Dispose()
        {
            LinuxFile.Unlock(File);
            File.Dispose();
        }
    }
}
