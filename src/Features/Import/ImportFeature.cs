using MeshNet.Actors.Import;
using MeshNet.Actors.MeshNode;
using MeshNet.Docker.Import.Bridges;

namespace MeshNet.Features.Import;

/// <summary>The daemon's part of <c>meshnet import --from bridge</c>, which does its work in its own process.</summary>
public static class ImportFeature
{
    public static readonly Feature Conversions = new(
        Open, new ProblemFeature("Import", [ImportProblems.Unfinished, ImportProblems.Unreadable]))
    {
        Question = new("the import records", parts => parts.Of<ImportsActor>(), new CheckImports()),
        Routes = control => new UsageRoute(control),
    };

    private static FeatureActor Open(HostResources host)
    {
        ImportRecords records = new(new ConversionStore(host.Settings.StateDirectory));
        return FeatureActor.Of("imports", (_, _) => new ImportsActor(records));
    }
}
