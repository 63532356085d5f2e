using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>Tells the mesh which service a container belongs to, whichever labels the settings replicate.</summary>
internal static class ServiceLabels
{
    /// <summary>A container's replicated labels, with its project, its services and the mark for data.</summary>
    public static ContainerLabels Mark(
        ContainerLabels replicated, EngineContainerDetails container, IContainerProcesses processes)
    {
        LabelMap labels = container.Labels;
        if (JoinsOf(labels) is [_, ..] joins)
        {
            replicated = replicated.With(ContainerLabels.Joins, string.Join(',', joins));
        }

        if (!labels.TryGetValue(ComposeNames.ProjectLabel, out string? project))
        {
            return replicated;
        }

        replicated = replicated.With(ComposeNames.ProjectLabel, Printable.Shorten(project));
        if (!labels.TryGetValue(ComposeNames.ServiceLabel, out string? service))
        {
            return replicated;
        }

        if (IsProjectOnly(labels, service))
        {
            replicated = replicated.With(ContainerLabels.ProjectOnly, Printable.Shorten(service));
        }

        // A proxy would take a job with its service's label for a replica.
        if (ComposeJob.IsJob(labels))
        {
            return replicated;
        }

        replicated = replicated.With(ComposeNames.ServiceLabel, Printable.Shorten(service));
        bool keepsData = !container.WritableMounts.IsEmpty
            && SwitchLabel.Read(labels, EngineNames.SeparateDataLabel) != true
            && processes.FindLocalData(container.ProcessId, container.WritableMounts) is not null;
        string title = ListedService.TitleOf(project, service);
        return keepsData ? replicated.With(ContainerLabels.LocalData, title) : replicated;
    }

    /// <inheritdoc cref="ListedService.Joins"/>
    public static string[] JoinsOf(LabelMap labels) =>
        [.. labels.Items(EngineNames.ServiceLabel).Where(DnsName.IsValid).Select(NameComparer.Fold).Distinct()];

    /// <inheritdoc cref="ListedService.IsProjectOnly"/>
    public static bool IsProjectOnly(LabelMap labels, string service) =>
        !JoinsOf(labels).Contains(service, NameComparer.Instance);
}
