using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.NftablesConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Monitoring;

/// <summary>Reports removals from nftables tables, including our own. Other firewalls often flush the whole ruleset when they start.</summary>
public sealed class NftablesMonitor : IDisposable
{
    private readonly Socket _socket;
    private readonly Func<string, bool> _isWatched;
    private readonly Action _removed;
    private readonly CancellationTokenSource _stop = new();
    private volatile bool _isBroken;

    private NftablesMonitor(Socket socket, Func<string, bool> isWatched, Action removed)
    {
        _socket = socket;
        _isWatched = isWatched;
        _removed = removed;
        ListenAsync(_stop.Token).ObserveLoop("the nftables monitor");
    }

    /// <param name="networkNamespace">The namespace to watch.</param>
    /// <param name="isWatched">Selects the tables to watch, by name.</param>
    /// <param name="removed">Called from any thread, also when events were lost, and when the monitor breaks.</param>
    public static NftablesMonitor Open(NetworkNamespace networkNamespace, Func<string, bool> isWatched, Action removed)
    {
        ArgumentNullException.ThrowIfNull(networkNamespace);
        using SafeDescriptor descriptor = networkNamespace.Run(() => NetlinkTransport.OpenDescriptor(NETLINK_NETFILTER));
        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, NFNLGRP_NFTABLES);
        return new(new Socket(new SafeSocketHandle(descriptor.Release(), ownsHandle: true)), isWatched, removed);
    }

    /// <summary>True once the monitor has failed. Open a new one to get further events.</summary>
    public bool IsBroken => _isBroken;

    public void Dispose()
    {
        if (!_stop.IsCancellationRequested)
        {
            _stop.Cancel();
            _socket.Dispose();
            _stop.Dispose();
        }
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await NetlinkBuffer.WaitAsync(_socket, stop).ConfigureAwait(false);
                if (HasRemoval(NetlinkBuffer.Read(_socket)))
                {
                    _removed();
                }
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.NoBufferSpaceAvailable)
            {
                _removed();
            }
            catch (Exception exception) when (exception is SocketException or InvalidDataException)
            {
                _isBroken = true;
                _removed();
                return;
            }
        }
    }

    private bool HasRemoval(ReadOnlySpan<byte> datagram)
    {
        NetlinkReader reader = new(datagram);
        while (reader.TryRead(out NetlinkMessage message))
        {
            if (message.Type is NFT_DELTABLE or NFT_DELCHAIN or NFT_DELRULE or NFT_DELSET or NFT_DELSETELEM)
            {
                foreach (NetlinkAttribute attribute in message.AttributesAfter<NetfilterHeader>())
                {
                    if (attribute.Type == NFTA_TABLE && _isWatched(attribute.AsText()))
                    {
                        return true;
                    }
                }
            }
        }

        return false;
    }
}
