namespace MeshNet.Actors.Paths;

/// <summary>Publishes this host's records of its tunnel, paths and encryption when the replica has others.</summary>
internal sealed class PathAnnouncer(IActorRef mesh)
{
    private TunnelRecord? _tunnel;
    private PathsRecord? _paths;
    private MeshView? _inheritedFor;

    /// <summary>Lets a record that was sent, but is still not in the replica, be sent again.</summary>
    public void AllowRepeats()
    {
        _tunnel = null;
        _paths = null;
        _inheritedFor = null;
    }

    /// <param name="error">Why WireGuard is unavailable; empty if it is available.</param>
    public void AnnounceTunnel(MeshView? view, ITunnelKernel device, bool hasPlan, string error)
    {
        if (view is null || !view.Nodes.ContainsKey(view.Self))
        {
            return;
        }

        TunnelRecord? known = view.Tunnels.GetValueOrDefault(view.Self);
        if (!hasPlan && view.KeepsUnknown && known is not null)
        {
            return;
        }

        // A device that cannot be read is probably unchanged. Without its key, all peers would close their tunnels.
        WireGuardKey? key = device.Key ?? known?.Key;
        TunnelRecord record = new(hasPlan && error.Length == 0 ? key : null, device.Port, error);
        if (record != known && record != _tunnel)
        {
            _tunnel = record;
            mesh.Tell(new DescribeTunnel(record));
        }
    }

    public void AnnouncePaths(MeshView? view, PathsRecord? paths)
    {
        if (view is null || paths is null || paths.Equals(view.Paths.GetValueOrDefault(view.Self, PathsRecord.Default)))
        {
            _paths = null;
        }
        else if (!paths.Equals(_paths))
        {
            _paths = paths;
            mesh.Tell(new DescribePaths(paths));
        }
    }

    public void AnnounceInherited(MeshView? view)
    {
        if (view is null
            || !view.Nodes.ContainsKey(view.Self)
            || (_inheritedFor is not null && HostPaths.AreSame(_inheritedFor, view)))
        {
            return;
        }

        _inheritedFor = view;
        ValueArray<InheritedPath> paths = new HostPaths(view).Privacy.StillInherited();
        if (paths != view.Encryption.GetValueOrDefault(view.Self, EncryptionRecord.None).Inherited)
        {
            mesh.Tell(new DescribeInheritedPaths(paths));
        }
    }
}
