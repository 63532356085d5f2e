using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Node.GatewayBridge;

/// <summary>Collects the changes and errors of one operation.</summary>
internal sealed class GatewayJournal
{
    private readonly ImmutableArray<string>.Builder _edits = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<KernelFault>.Builder _faults = ImmutableArray.CreateBuilder<KernelFault>();

    public bool HasFaults => _faults.Count > 0;

    public void Edited(string what) => _edits.Add(what);

    public void Failed(KernelObject kind, string key, string message) => _faults.Add(new(kind, key, message));

    /// <summary>
    /// Runs a step and records a failure, so that later steps can still run. Netlink, nftables, iptables and files all fail with IOException, except for a hung
    /// program (TimeoutException) and a read-only file (UnauthorizedAccessException).
    /// </summary>
    public bool Try(KernelObject kind, string key, Action step)
    {
        try
        {
            step();
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or TimeoutException)
        {
            Failed(kind, key, exception.Message);
            return false;
        }
    }

    /// <summary>Runs a step that returns a description of its change, or null if it changed nothing.</summary>
    public bool TryEdit(KernelObject kind, string key, Func<string?> step) => Try(kind, key, () =>
    {
        if (step() is { } edit)
        {
            Edited(edit);
        }
    });

    public GatewayReport ToReport() => GatewayReport.Nothing with { Edits = _edits.ToImmutable(), Faults = _faults.ToImmutable() };
}
