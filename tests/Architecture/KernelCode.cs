using System.Text.RegularExpressions;

namespace MeshNet.Architecture.Tests;

/// <summary>Each kind of kernel state has one place in the source that writes it.</summary>
public sealed class KernelCode
{
    [Fact]
    public void Nftables_chains_are_written_only_in_the_Linux_project() =>
        Assert.All(FilesWith(@"type \w+ hook \w+"), path => Assert.StartsWith("src/Linux/", path));

    [Fact]
    public void A_feature_has_no_iptables_text() => Assert.DoesNotContain(
        FilesWith(@"-j[ ""]"), path => path.StartsWith("src/Features/", StringComparison.Ordinal));

    [Fact]
    public void Hook_priorities_and_marks_are_numbers_only_in_one_file() => Assert.All(
        FilesWith(@"hook .*priority -?\d|mark (set|[&|]) (0x|[1-9])"),
        path => Assert.Equal("src/Messages/Driver/KernelNumbers.cs", path));

    /// <summary>A narrow path's route is a byte-for-byte copy of the operator's, which no plan can describe.</summary>
    [Fact]
    public void Only_the_differ_writes_addresses_routes_and_routing_rules() => Assert.Equal(
        ["src/Linux/Overlay/NarrowRoutes.cs", "src/Linux/Plans/PlanDiffer.cs"],
        FilesWith(@"(etlink|side)\.(Addresses|Routes|Rules)\.(Add|Replace|Delete)"));

    [Fact]
    public void Only_one_file_opens_network_sysctls() =>
        Assert.Equal(["src/Linux/Host/Sysctl.cs"], FilesWith("\"/proc/sys/net"));

    private static IEnumerable<string> FilesWith(string pattern) =>
        Repository.AllSources.Where(path => Regex.IsMatch(File.ReadAllText(path), pattern)).Select(Repository.Show);
}
