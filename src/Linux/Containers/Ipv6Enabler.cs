using System.Threading.Channels;
using MeshNet.Linux.Host;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Containers;

/// <summary>
/// Decides whether an interface that MeshNet adds to a container gets IPv6. Docker before 26 disables IPv6 in every
/// sandbox, before or after that interface exists. That is undone, but never the container's own setting.
/// </summary>
public sealed class Ipv6Enabler : IDisposable
{
    private const string Switch = "ipv6/conf/all/disable_ipv6";

    /// <summary>Longer than any container start that Docker itself does not time out.</summary>
    private static readonly TimeSpan s_startMax = TimeSpan.FromSeconds(30);

    private readonly ContainerSide _container;
    private readonly NetworkMonitor _monitor;
    private readonly Action<string> _refused;

    private Ipv6Enabler(ContainerSide container, Action<string> refused)
    {
        _container = container;
        _refused = refused;
        _monitor = NetworkMonitor.Open(container.Namespace, watchAddresses: true);
    }

    /// <param name="attach">Configures the interface, with IPv6 or without. It may be called again later.</param>
    /// <param name="refused">Called with the reason if that second call fails, from any thread.</param>
    /// <exception cref="IOException">The container has exited, or a system call failed.</exception>
    public static void Configure(int processId, string link, Action<bool> attach, Action<string> refused)
    {
        RuntimeSpec spec = RuntimeSpec.Of(processId);
        if (spec.TurnsOn("ipv6", link, "disable_ipv6"))
        {
            attach(false);
        }
        else if (spec.MayEngineDisableIpv6)
        {
            _ = Run(processId, () => attach(true), refused);
        }
        else
        {
            // Docker judges by the loopback too.
            using NetworkNamespace inside = NetworkNamespace.OpenOfProcess(processId);
            attach(Sysctl.Read(inside, "ipv6/conf/lo/disable_ipv6") != "1");
        }
    }

    /// <summary>Attaches a container, and attaches it again once Docker has disabled IPv6.</summary>
    /// <param name="attach">Enables IPv6 and assigns the interface's addresses. Idempotent.</param>
    /// <param name="refused">Called with the reason if the second attempt fails, from any thread.</param>
    /// <exception cref="IOException">The container has exited, or a system call failed.</exception>
    /// <returns>A task that completes once Docker can no longer disable IPv6. It never faults.</returns>
    public static Task Run(int processId, Action attach, Action<string> refused)
    {
        // Subscribe before the interface has addresses, so that their removal is not missed.
        Ipv6Enabler enabler = new(ContainerSide.Open(processId), refused);
        try
        {
            attach();
        }
        catch
        {
            enabler.Dispose();
            throw;
        }

        return enabler.KeepAsync(processId, attach);
    }

    public void Dispose()
    {
        _monitor.Dispose();
        _container.Dispose();
    }

    private async Task KeepAsync(int processId, Action attach)
    {
        using CancellationTokenSource start = new(s_startMax);
        try
        {
            while (!IsSwitchedOff())
            {
                await _monitor.Events.ReadAsync(start.Token);
            }

            attach();
        }
        catch (Exception refusal) when (refusal is IOException or UnauthorizedAccessException && IsThere(processId))
        {
            _refused(refusal.Message);
        }
        catch (Exception end) when (end is IOException or UnauthorizedAccessException or OperationCanceledException or ChannelClosedException)
        {
            // The container has exited, or Docker left IPv6 enabled: there is nothing to restore.
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Whether the process still has the namespace that is watched.</summary>
    private bool IsThere(int processId)
    {
        try
        {
            using NetworkNamespace present = NetworkNamespace.OpenOfProcess(processId);
            return present.Inode == _container.Namespace.Inode;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private bool IsSwitchedOff() => Sysctl.Read(_container.Namespace, Switch) != "0";
}
