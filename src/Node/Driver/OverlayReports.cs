using MeshNet.Linux.Overlay;

namespace MeshNet.Node.Driver;

/// <summary>Converts outcomes from src/Linux to the driver's reports.</summary>
internal static class OverlayReports
{
    public static KernelResult From(OverlayOutcome report)
    {
        KernelResult result = new() { Programmed = report.Programmed, Removed = report.Removed };
        result.Edits.AddRange(report.Repairs);
        result.Faults.AddRange(report.Errors.Concat(report.Conflicts).Select(message => new KernelFault(KernelObject.Entry, message, message)));
        return result;
    }
}
