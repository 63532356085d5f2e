using MeshNet.Linux.Routes;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Plans;

/// <summary>
/// Keeps the routing rules for one table of ours directly before those of other programs (I14). No fixed priority does
/// that: a rule that is added without a priority gets the lowest one in use minus one. Below 1 the kernel stops
/// counting down, and such rules then apply in the wrong order.
/// </summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
internal sealed class LeadingRules(RoutingNetlink netlink, AddressFamily family, uint table)
{
    /// <summary>The priorities below this one are left for the two rules of wg-quick.</summary>
    private const uint PriorityMin = 3;

    private const uint MainPriority = 32_766;
    private const uint TailscaleTable = 52;
    private const uint WgQuickTable = 51_820;

    /// <summary>A rule that sends every packet to the table. Callers add their selectors.</summary>
    public PolicyRule Template => new(family, 0, table);

    public bool Exist() => netlink.Rules.List(family).Any(rule => rule.Table == table);

    /// <summary>Moving a rule is not reported as an edit, because another program's start is not drift.</summary>
    /// <param name="selectors">Rules made from <see cref="Template"/>; none to remove all.</param>
    public KernelResult Ensure(params PolicyRule[] selectors)
    {
        IReadOnlyList<PolicyRule> all = netlink.Rules.List(family);
        uint next = all.Where(rule => rule.Table != table && rule.Priority > PriorityMin)
            .Select(rule => rule.Priority)
            .Append(MainPriority)
            .Min();
        PolicyRule[] present = [.. all.Where(rule => rule.Table == table)];
        PlanDiffer.Apply(netlink, new(), new()
        {
            Rules = [.. selectors.Select(rule => rule with { Priority = next - 1 })],
            PrunesRule = rule => rule.Family == family && rule.Table == table,
        });
        if (present.Select(rule => rule with { Priority = 0 }).ToHashSet().SetEquals(selectors))
        {
            return new();
        }

        string verb = selectors.Length == 0 ? "removed" : "set";
        return new KernelResult().Edited($"{verb} the routing rules for table {table}");
    }

    /// <summary>Other programs' rules that stand before ours.</summary>
    public PolicyRule[] Earlier() =>
    [
        .. netlink.Rules.List(family).TakeWhile(rule => rule.Table != table).Where(rule => rule.Table != RT_TABLE_LOCAL),
    ];

    /// <summary>Names the rules that stand before ours, and their program, for a message.</summary>
    public string DescribeEarlier()
    {
        PolicyRule[] earlier = Earlier();
        string program = earlier.Select(ProgramOf).OfType<string>().FirstOrDefault("another program");
        string[] rules = [.. earlier.Select(rule => $"priority {rule.Priority}, table {rule.Table}")];
        return $"the routing rules of {program} ({KernelResult.Summary("; ", rules)})";
    }

    private string? ProgramOf(PolicyRule rule) => rule.Table switch
    {
        RT_TABLE_MAIN => null,
        TailscaleTable => "Tailscale",
        WgQuickTable => "wg-quick",
        _ => netlink.Routes.ListAllTables()
            .Where(route => route.Table == rule.Table)
            .Join(netlink.Links.List(), route => route.LinkIndex, link => link.Index, (_, link) => link.Name)
            .Select(link => $"the program that routes through {link}")
            .FirstOrDefault(),
    };
}
