using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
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
    private readonly Func<string, bool>? _isRemovedLink;
    private readonly CancellationTokenSource _stop = new();
    private volatile bool _isBroken;

    private NftablesMonitor(Socket socket, Func<string, bool> isWatched, Action removed, Func<string, bool>? isRemovedLink)
    {
        _socket = socket;
        _isWatched = isWatched;
        _removed = removed;
        _isRemovedLink = isRemovedLink;
        ListenAsync(_stop.Token).ObserveLoop("the nftables monitor");
    }

    /// <param name="networkNamespace">The namespace to watch.</param>
    /// <param name="isWatched">Selects which of our tables to watch, by name.</param>
    /// <param name="removed">Called from any thread, also when events were lost, and when the monitor breaks.</param>
    /// <param name="isRemovedLink">Selects links by name. The removal of a set element that begins with such a name is not reported.</param>
    public static NftablesMonitor Open(NetworkNamespace networkNamespace, Func<string, bool> isWatched, Action removed, Func<string, bool>? isRemovedLink = null)
    {
        ArgumentNullException.ThrowIfNull(networkNamespace);
        using SafeDescriptor descriptor = networkNamespace.Run(() => NetlinkTransport.OpenDescriptor(NETLINK_NETFILTER));
        ForeignElementFilter.Attach(descriptor);
        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, NFNLGRP_NFTABLES);
        return new(new Socket(new SafeSocketHandle(descriptor.Release(), ownsHandle: true)), isWatched, removed, isRemovedLink);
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
                await NetlinkBuffer.WaitAsync(_socket, stop);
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
            if (message.Type is NFT_DELTABLE or NFT_DELCHAIN or NFT_DELRULE or NFT_DELSET || (message.Type == NFT_DELSETELEM && !IsExpected(message)))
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

    private bool IsExpected(NetlinkMessage message) =>
        CounterSets.IsOne(FindText(message.AttributesAfter<NetfilterHeader>(), [NFTA_SET_ELEM_LIST_SET]) ?? "")
        || IsOfRemovedLink(message);

    /// <summary>The kernel sends one message for each element.</summary>
    private bool IsOfRemovedLink(NetlinkMessage message) =>
        _isRemovedLink is not null
        && FindText(message.AttributesAfter<NetfilterHeader>(), [NFTA_SET_ELEM_LIST_ELEMENTS, NFTA_LIST_ELEM, NFTA_SET_ELEM_KEY, NFTA_DATA_VALUE]) is { } link
        && _isRemovedLink(link);

    /// <param name="path">The types of the nested attributes, from the outside in.</param>
    private static string? FindText(AttributeReader attributes, ReadOnlySpan<ushort> path)
    {
        foreach (NetlinkAttribute attribute in attributes)
        {
            if (attribute.Type == path[0])
            {
                return path.Length == 1 ? attribute.AsText() : FindText(attribute.Nested, path[1..]);
            }
        }

        return null;
    }
}
