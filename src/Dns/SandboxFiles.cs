using System.Text.Json;
using System.Text.Json.Serialization;
using MeshNet.Actors.Dns;
using MeshNet.Protocol.Containers;

namespace MeshNet.Dns;

/// <summary>One file per endpoint in the run directory, which survives a daemon restart but not a reboot, so there is no fsync.</summary>
public sealed class SandboxFiles(string directory) : ISandboxMemory
{
    private const string Extension = ".json";
    private const string ProcessPath = "/proc/";

    /// <summary>Sandboxes kept in memory only: they survive an actor restart but not a daemon restart.</summary>
    private readonly SortedDictionary<EndpointId, EndpointSandbox> _inMemory = [];

    public RememberedSandboxes Read()
    {
        ImmutableArray<EndpointSandbox>.Builder sandboxes = ImmutableArray.CreateBuilder<EndpointSandbox>();
        sandboxes.AddRange(_inMemory.Values);
        ImmutableArray<string>.Builder damaged = ImmutableArray.CreateBuilder<string>();
        string[] files = Directory.Exists(directory) ? Directory.GetFiles(directory) : [];
        foreach (string file in files.Order(StringComparer.Ordinal))
        {
            try
            {
                sandboxes.Add(ReadOne(file));
            }
            catch (Exception exception) when (exception is JsonException or FormatException or OverflowException)
            {
                File.Delete(file);
                damaged.Add(
                    $"{file} could not be read ({exception.Message}) and was removed: "
                    + "restart or reconnect its container to restore its DNS");
            }
        }

        return new(sandboxes.ToImmutable(), damaged.ToImmutable());
    }

    public void Remember(EndpointSandbox sandbox)
    {
        if (sandbox.SandboxPath.StartsWith(ProcessPath, StringComparison.Ordinal))
        {
            Forget(sandbox.Endpoint);
            _inMemory[sandbox.Endpoint] = sandbox;
            return;
        }

        _inMemory.Remove(sandbox.Endpoint);
        Directory.CreateDirectory(directory);
        SandboxFile content = new(
            sandbox.Endpoint.ToString(), sandbox.Network.ToString(), sandbox.SandboxPath, sandbox.EngineResolver, sandbox.ResolverFile,
            IsResolverFileOwn: !sandbox.IsResolverFileForeign, [.. sandbox.Servers.Select(server => server.ToString())], sandbox.HasLocalNetworks,
            sandbox.HasOwnGateway);
        string file = FileOf(sandbox.Endpoint);
        File.WriteAllText(file + ".new", JsonSerializer.Serialize(content, SandboxJson.Default.SandboxFile));
        File.Move(file + ".new", file, overwrite: true);
    }

    public void Forget(EndpointId endpoint)
    {
        _inMemory.Remove(endpoint);
        string file = FileOf(endpoint);
        if (File.Exists(file))
        {
            File.Delete(file);
        }
    }

    private string FileOf(EndpointId endpoint) => Path.Combine(directory, endpoint + Extension);

    private static EndpointSandbox ReadOne(string file)
    {
        SandboxFile content = JsonSerializer.Deserialize(File.ReadAllText(file), SandboxJson.Default.SandboxFile)
            ?? throw new JsonException("it is empty");
        return new(
            EndpointId.Parse(content.Endpoint),
            NetworkId.Parse(content.Network),
            content.Path,
            content.EngineResolver,
            content.ResolverFile)
        {
            IsResolverFileForeign = content.ResolverFile is not null && !content.IsResolverFileOwn,
            Servers = content.Servers is { Length: > 0 } servers ? [.. servers.Select(server => IPAddress.Parse(server ?? ""))] : [],
            HasLocalNetworks = content.HasLocalNetworks,
            HasOwnGateway = content.HasOwnGateway,
        };
    }
}

/// <summary>The on-disk form of an endpoint's sandbox.</summary>
/// <param name="IsResolverFileOwn">Otherwise the resolver file is treated as read-only.</param>
internal sealed record SandboxFile(
    string Endpoint, string Network, string Path, bool EngineResolver, string? ResolverFile, bool IsResolverFileOwn = false, string?[]? Servers = null,
    bool HasLocalNetworks = false, bool HasOwnGateway = false);

[JsonSourceGenerationOptions(WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SandboxFile))]
internal sealed partial class SandboxJson : JsonSerializerContext;
