using MeshNet.Cli;
using MeshNet.Contracts;

namespace MeshNet.Node.Commands;

/// <summary>Prints the plans of <c>meshnet import --from bridge</c> for a person.</summary>
internal static class ConversionPlanText
{
    private const string Differences = "/usr/share/doc/meshnet/docs/concepts/bridge-differences.md";

    /// <param name="applies">The plan is about to be carried out.</param>
    public static void Print(TextWriter output, ConversionPlan[] plans, bool applies)
    {
        foreach (ConversionPlan plan in plans)
        {
            Print(output, plan);
            if (!plan.ComposeLines.IsEmpty)
            {
                PrintVerbatim(
                    output, "Lines to add to the file, beside those that the network has:", plan.ComposeLines);
                PrintVerbatim(output, "Steps:", plan.Commands);
            }
            else if (!applies && plan.Blockers.IsEmpty && !plan.Commands.IsEmpty)
            {
                PrintVerbatim(output, "To do it:", plan.Commands);
            }

            output.WriteLine();
        }

        if (!applies)
        {
            output.WriteLine(plans.Length == 0
                ? "This host has no bridges to convert."
                : $"Nothing was changed. For what differs on every mesh network, such as the MTU, see {Differences}");
        }
    }

    private static void Print(TextWriter output, ConversionPlan plan)
    {
        string subnets = plan.Subnets.IsEmpty ? "" : $" ({string.Join(", ", plan.Subnets)})";
        output.WriteLine($"Network {plan.Network}{subnets}: {plan.Summary}");
        if (plan.Action is "convert" or "join" or "undo")
        {
            output.WriteLine($"Subnet: {(plan.NewSubnets.IsEmpty ? "automatic" : string.Join(", ", plan.NewSubnets))}");
        }

        if (plan.ShapeReason.Length > 0)
        {
            string shape = plan.SingleInterface ? "one interface" : "two interfaces";
            output.WriteLine($"Shape: {shape}, because {plan.ShapeReason}");
        }

        if (!plan.Containers.IsEmpty)
        {
            output.WriteLine();
            Table.Print(output, ["CONTAINER", "ADDRESS", "EFFECT"], plan.Containers.Select(Row));
        }

        PrintFindings(output, "Blocked:", plan.Blockers);
        PrintFindings(output, "Warnings:", plan.Warnings);
    }

    private static string[] Row(PlannedContainer container) =>
        [container.Name, container.IsFixed ? $"{container.Address} (fixed)" : container.Address, container.Effect];

    private static void PrintFindings(TextWriter output, string heading, ImmutableArray<PlanFinding> findings)
    {
        if (findings.IsEmpty)
        {
            return;
        }

        output.WriteLine();
        output.WriteLine(heading);
        foreach (PlanFinding finding in findings)
        {
            output.WriteLine($"- {finding.Message}");
        }
    }

    private static void PrintVerbatim(TextWriter output, string heading, ImmutableArray<string> lines)
    {
        output.WriteLine();
        output.WriteLine(heading);
        foreach (string line in lines)
        {
            TerminalWriter.Unwrapped(output).WriteLine($"  {line}");
        }
    }
}
