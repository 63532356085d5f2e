using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Collects the blockers and warnings of one plan.</summary>
internal sealed class Findings
{
    private readonly List<PlanFinding> _blockers = [];
    private readonly List<PlanFinding> _warnings = [];

    public void Block(string code, string message) => _blockers.Add(new(code, message));

    public void Warn(string code, string message) => _warnings.Add(new(code, message));

    /// <summary>One warning that names all the containers, if there are any.</summary>
    public void Warn(string code, IEnumerable<HostContainer> containers, string message)
    {
        string[] names = [.. containers.Select(container => container.Name)];
        if (names.Length > 0)
        {
            Warn(code, $"{string.Join(", ", names)}: {message}");
        }
    }

    public ConversionPlan AddTo(ConversionPlan plan) =>
        plan with { Blockers = [.. _blockers], Warnings = [.. _warnings] };
}
