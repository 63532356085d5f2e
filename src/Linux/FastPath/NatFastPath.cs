using MeshNet.Linux.Bpf;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// Lets an overlay's fast path translate between its containers and their links to the gateway bridge. It does nothing
/// while that overlay has no fast path. A packet without an entry or a program takes the overlay's gateway.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal sealed class NatFastPath(MountedNamespace overlay)
{
    private readonly OverlayHooks _hooks = new(overlay.Namespace, overlay.Netlink);

    /// <param name="end">A link to the gateway bridge that carries no packets yet.</param>
    public void AttachToNew(Link end)
    {
        using BpfProgram? program = overlay.Namespace.Run(FindProgram);
        if (program is not null)
        {
            _hooks.AttachToNew(end, program);
        }
    }

    /// <summary>Makes the translations those of these containers.</summary>
    public void Ensure(IReadOnlyCollection<(NatSide Inside, NatSide Outside, IPNetwork Subnet)> all)
    {
        overlay.Namespace.Run(() =>
        {
            using BpfProgram? program = FindProgram();
            using BpfMap<int, NatEntry>? entries = program is null ? null : FastPathTables.OpenTranslations(program);
            if (entries is null)
            {
                return;
            }

            foreach (Link end in all.Select(one => one.Outside.Link).Where(end => !entries.TryGet(end.Index, out _)))
            {
                _hooks.InUse(end).Put(end.Index, program!, FastPathTables.IsOurs);
            }

            Dictionary<int, NatEntry> wanted =
                new(all.SelectMany(one => NatEntry.Between(one.Inside, one.Outside, one.Subnet)));
            entries.Fill(wanted, isKept: (_, _) => false);
        });
    }

    private BpfProgram? FindProgram() =>
        overlay.Netlink.Links.Find(OverlayNames.Vxlan) is { } vxlan ? _hooks.Find(vxlan) : null;
}
