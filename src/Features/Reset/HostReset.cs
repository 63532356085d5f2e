using MeshNet.Linux.Firewall;
using MeshNet.Linux.Host;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Reset;

namespace MeshNet.Features.Reset;

/// <summary>
/// Removes MeshNet's namespaces, declared kernel objects and files from a host, and nothing else. It needs no state,
/// daemon or Docker, and is idempotent. Running containers lose their mesh interfaces.
/// </summary>
public sealed class HostReset(OverlayHost overlays, GatewayHost gateway, IEnumerable<KernelDeclaration> objects)
{
    private readonly ImmutableArray<string>.Builder _removed = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder _failures = ImmutableArray.CreateBuilder<string>();

    /// <param name="paths">Our files and directories: state, run directory, sockets.</param>
    public ResetReport Run(params IEnumerable<string> paths)
    {
        KernelResult result = OverlayCleanup.RemoveAll(overlays).Add(DeclaredObjects.RemoveFromHost(gateway, objects));
        _removed.AddRange(result.Edits);
        _failures.AddRange(result.Faults.Select(fault => fault.Message).Distinct());
        foreach (string path in paths)
        {
            Try($"remove {path}", () => RemovePath(path));
        }

        return new(_removed.ToImmutable(), _failures.ToImmutable());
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

    /// <summary>A mount point or a link is emptied but kept: the operator wants the state on that disk.</summary>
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

        bool isLink = new DirectoryInfo(Path.TrimEndingDirectorySeparator(path)).LinkTarget is not null;
        if (!isLink && !Mount.IsAt(path))
        {
            Directory.Delete(path);
            _removed.Add($"removed {path}");
        }
        else if (!wasEmpty)
        {
            _removed.Add($"emptied {path}, which is a {(isLink ? "link" : "mount point")}");
        }
    }

    private void Try(string what, Action step)
    {
        try
        {
            step();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _failures.Add($"{what}: {exception.Message}");
        }
    }
}

/// <summary>What a reset did to a host.</summary>
/// <param name="Removed">A description of each removed object.</param>
/// <param name="Failures">What could not be removed, and why.</param>
public sealed record ResetReport(ImmutableArray<string> Removed, ImmutableArray<string> Failures);
