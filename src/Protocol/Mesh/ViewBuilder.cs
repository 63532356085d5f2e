using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Mesh;

/// <summary>Builds the view that the adapters work from, on demand and only after a change.</summary>
internal sealed class ViewBuilder
{
    private readonly MeshContext _context;
    private readonly NetworkService _networks;
    private readonly Func<bool> _isSynced;
    private readonly Func<bool> _hasLockout;
    private readonly KeyService _keys;
    private readonly FormerSelfService _former;
    private readonly ulong _revisionsBefore;
    private Inputs _made;
    private ulong? _disputes;
    private ImmutableArray<Problem> _conflicts = [];
    private MeshView? _view;
    private MeshView? _published;

    public ViewBuilder(MeshContext context, MeshServices services, Func<bool> isSynced, Func<bool> hasLockout)
    {
        _isSynced = isSynced;
        _hasLockout = hasLockout;
        _keys = services.Keys;
        _former = services.Former;
        _context = context;
        _networks = services.Networks;
        // Revisions must keep rising when a failed state machine is replaced; it made fewer than one view per 100 ns.
        _revisionsBefore = (ulong)context.Now.Ticks;
    }

    public MeshView Current
    {
        get
        {
            bool isSynced = _isSynced();
            bool hasLockout = !isSynced && _hasLockout();
            Inputs revision = new(
                _context.Table.Revision, _networks.Revision, isSynced, hasLockout, _keys.Secret, _keys.TunnelSecrets,
                _context.Edges.Live, _former.Stage);
            if (_view is null || _made != revision)
            {
                _made = revision;
                _view = new MeshView(
                    (_view?.Revision ?? _revisionsBefore) + 1,
                    _context.Self,
                    _context.Table.Located,
                    _context.Table.Snapshot(),
                    _networks.Bindings,
                    FindConflicts())
                {
                    IsSynced = revision.IsSynced,
                    Withheld = _networks.Withheld,
                    Taken = _context.Table.Taken,
                    Ingress = _context.Table.Ingress,
                    Bridges = _context.Table.Bridges,
                    Attributes = _context.Table.Attributes,
                    Edges = revision.Edges,
                    Choices = _context.Table.Choices.InForce,
                    Tunnels = _context.Table.Tunnels,
                    Paths = _context.Table.Paths,
                    Encryption = _context.Table.Encryption,
                    Secret = revision.Secret,
                    TunnelSecrets = revision.TunnelSecrets,
                    HasUnsyncedLockout = revision.HasLockout,
                    Rejoin = revision.Rejoin,
                    HasNewId = _former.HasNewId,
                };
            }

            return _view;
        }
    }

    /// <summary>Whether the networks and the data paths of all hosts are as in the last published view. It is asked after every input, so it builds no view.</summary>
    public bool OnlyAddsHosts => _published is not null && _published.IsSynced == _isSynced() && ReferenceEquals(_published.Networks, _context.Table.Snapshot())
        && ReferenceEquals(_published.Bindings, _networks.Bindings)
        && ReferenceEquals(_published.Withheld, _networks.Withheld)
        && ReferenceEquals(_published.Choices, _context.Table.Choices.InForce)
        && _published.Edges == _context.Edges.Live
        && !_context.Table.HasChangedPublishedHost;

    public void NotePublished()
    {
        _published = Current;
        _context.Table.NotePublished();
    }

    /// <summary>Cached, since few changes affect conflicts.</summary>
    private ImmutableArray<Problem> FindConflicts()
    {
        if (_disputes != _context.Table.Disputes)
        {
            _disputes = _context.Table.Disputes;
            _conflicts = Conflicts.Of(_context.Table, _context.Self);
        }

        return _conflicts;
    }

    private readonly record struct Inputs(
        ulong Table,
        ulong Bindings,
        bool IsSynced,
        bool HasLockout,
        ClusterSecret Secret,
        ImmutableSortedDictionary<NodeId, ClusterSecret> TunnelSecrets,
        ValueArray<EdgeRecord> Edges,
        RejoinStage Rejoin);
}
