namespace MeshNet.Features.Import;

/// <summary>The daemon's part of <c>meshnet import --from bridge</c>, which must not depend on a terminal.</summary>
public static class ImportFeature
{
    public static readonly Feature Conversions = new(
        null,
        new ProblemFeature(
            "Import",
            [
                ImportProblems.Unfinished, ImportProblems.Undone, ImportProblems.Failed, ImportProblems.Unreadable,
            ]))
    {
        Service = mesh => new Imports(mesh.Settings),
        Routes = control => new ImportRoutes(control),
        Prepare = (settings, log) => new Imports(settings).RepairDocker(log),
        Run = (control, system, stop) => control.Service<Imports>().RunAsync(system, control.ViewAsync, stop),
    };
}
