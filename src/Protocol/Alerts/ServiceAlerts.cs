using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Alerts;

/// <summary>
/// The alerts for failed services and containers. The sender takes them from its own replica instead of from each
/// host's status, so that they come once, and also while no other host can be asked.
/// </summary>
public static class ServiceAlerts
{
    public static string TitleOf(ServiceHealth health) =>
        AlertLog.TitleOf($"{ServiceProblems.Failed.Code} {health.Subject}");

    /// <param name="reported">The alerts from the hosts' statuses.</param>
    /// <returns>Those, with what they say of failed services replaced.</returns>
    public static IEnumerable<Alert> AddTo(IEnumerable<Alert> reported, MeshView view, MembershipView members)
    {
        Alert[] others = [.. reported.Where(one => !Begins(one, ServiceProblems.Failed.Code))];
        ServiceHealth[] failed = [.. ServiceHealth.WithFailures(view).Where(one => one.State == ServiceState.Failed)];

        // A failed service's line also says that its clients wait for the chosen host.
        HashSet<string> repeated = [.. failed.Select(one => $"{ServiceProblems.ChosenIsDown.Code} {one.Subject}")];
        return others.Select(one => repeated.Contains(one.Title) ? one with { IsExplained = true } : one).Concat(
            from health in failed
            select new Alert(TitleOf(health), "", $"{ServiceProblems.Of(health)} [{ServiceProblems.Failed.Code}]")
            {
                IsExplained = ServiceProblems.IsRestored(health, view, members) || IsCrashLoop(health),
            });

        bool IsCrashLoop(ServiceHealth health) =>
            health.Service is null && others.Any(one => Begins(one, $"{ServiceProblems.Crashing.Code} {health.Name}"));
    }

    private static bool Begins(Alert alert, string words) =>
        $"{alert.Title} ".StartsWith($"{words} ", StringComparison.Ordinal);
}
