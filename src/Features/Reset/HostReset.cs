using System.Text.Json;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Host;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Reset;

namespace MeshNet.Features.Reset;

/// <summary>
/// Removes everything that MeshNet created on a host, and nothing else, identifying it by names and marks alone. It needs no state, daemon or Docker, and is
/// idempotent. Running containers lose their mesh interfaces.
/// </summary>
public sealed class HostReset(OverlayHost overlays, GatewayHost gateway, IEnumerable<Feature> features)
{
    private readonly ImmutableArray<string>.Builder _removed = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder _failures = ImmutableArray.CreateBuilder<string>();

    /// <param name="paths">Our files and directories: state, run directory, sockets.</param>
    public ResetReport Run(params IEnumerable<string> paths)
    {
        KernelResult result = new();
        foreach (Feature feature in features.Where(feature => feature.Remove is not null))
        {
            result.Add(feature.Remove!(gateway));
        }

        result.Add(OverlayCleanup.RemoveAll(overlays));
        _removed.AddRange(result.Edits);
        _failures.AddRange(result.Faults.Select(fault => fault.Message));

        Try("list nftables tables", RemoveTables);
        foreach (string path in paths)
        {
            Try($"remove {path}", () => RemovePath(path));
        }

        return new(_removed.ToImmutable(), _failures.ToImmutable());
    }

    /// <summary>Matches tables by name, so that those created by a later version are removed too.</summary>
    private void RemoveTables()
    {
        foreach (string table in NftablesTable.Names(gateway.Namespace).Where(NftablesTable.IsOurs))
        {
            Try($"remove table {table}", () =>
            {
                NftablesTable.Delete(table, gateway.Namespace);
                _removed.Add($"removed table {table}");
            });
        }
    }

    private void RemovePath(string path)
    {
        if (Directory.Exists(path))
        {
            RemoveDirectory(path);
        }
        else if (File.Exists(path))
        {
            File.Delete(path);
            _removed.Add($"removed {path}");
        }
    }

    /// <summary>A mount point is emptied but kept: the mount belongs to the operator.</summary>
    private void RemoveDirectory(string path)
    {
        foreach (string directory in Directory.GetDirectories(path))
        {
            Directory.Delete(directory, recursive: true);
        }

        bool wasEmpty = !Directory.EnumerateFileSystemEntries(path).Any();
        foreach (string file in Directory.GetFiles(path))
        {
            File.Delete(file);
        }

        if (!MountPoints.Contains(path))
        {
            Directory.Delete(path);
            _removed.Add($"removed {path}");
        }
        else if (!wasEmpty)
        {
            _removed.Add($"emptied {path}, which is a mount point");
        }
    }

    private void Try(string what, Action step)
    {
        try
        {
            step();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            _failures.Add($"{what}: {exception.Message}");
        }
    }
}

/// <summary>What a reset did to a host.</summary>
/// <param name="Removed">A description of each removed object.</param>
/// <param name="Failures">What could not be removed, and why.</param>
public sealed record ResetReport(ImmutableArray<string> Removed, ImmutableArray<string> Failures);
