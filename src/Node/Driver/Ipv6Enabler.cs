using System.Threading.Channels;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Node.Driver;

/// <summary>
/// Keeps IPv6 on in a container that starts. Docker switches it off for every interface of a sandbox that has it on no network of Docker's
/// own, and a container that joins by its label has its interface before Docker comes to that.
/// </summary>
internal sealed class Ipv6Enabler : IDisposable
{
    private const string Switch = "/proc/sys/net/ipv6/conf/all/disable_ipv6";

    /// <summary>Longer than any start that Docker itself does not give up.</summary>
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

    /// <summary>Attaches a container, and once more as soon as Docker has switched IPv6 off.</summary>
    /// <param name="attach">Switches IPv6 on and gives the interface its addresses. May be repeated.</param>
    /// <param name="refused">Called with the reason when that fails once Docker has switched IPv6 off, from any thread.</param>
    /// <exception cref="IOException">The container has ended, or the kernel refuses.</exception>
    /// <returns>Ends when Docker will not switch it off any more, and never fails.</returns>
    public static Task Run(int processId, Action attach, Action<string> refused)
    {
        // It listens from before the interface has addresses, so that their loss is not missed.
        Ipv6Enabler keeper = new(ContainerSide.Open(processId), refused);
        try
        {
            attach();
        }
        catch
        {
            keeper.Dispose();
            throw;
        }

        return keeper.KeepAsync(processId, attach);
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
                await _monitor.Events.ReadAsync(start.Token).ConfigureAwait(false);
            }

            attach();
        }
        catch (Exception refusal) when (refusal is IOException or UnauthorizedAccessException && IsThere(processId))
        {
            _refused(refusal.Message);
        }
        catch (Exception end) when (end is IOException or UnauthorizedAccessException or OperationCanceledException or ChannelClosedException)
        {
            // The container has ended, or Docker leaves IPv6 on in it: there is nothing to restore.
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

    private bool IsSwitchedOff() => _container.Namespace.Run(() => File.ReadAllText(Switch).Trim() != "0");
}
