using System.Reflection;
using System.Text.RegularExpressions;
using MeshNet.Linux.Plans;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Tests.Reference;

[Trait("Category", ReferencePage.Category)]
public sealed class KernelObjectsTests
{
    [Fact]
    public void The_page_of_kernel_objects_is_current()
    {
        IEnumerable<string> sections =
            from declared in FeatureList.Kernel.OrderBy(declared => (declared.Place, declared.Kind))
            group new[] { NameOf(declared.Kind), $"`{declared.Name}`", declared.Purpose } by declared.Place into rows
            select $"## {TitleOf(rows.Key)}\n\n{ReferencePage.Table(["Kind", "Name", "For"], rows)}";

        ReferencePage.Check("kernel-objects.md", string.Join("\n\n", sections));
    }

    [Fact]
    public void Every_table_that_the_source_names_is_declared()
    {
        string[] tables =
        [
            .. from type in Product.Assemblies.SelectMany(assembly => assembly.GetTypes())
               from field in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
               where field.IsLiteral
               let text = $"{field.GetRawConstantValue()}"
               where Regex.IsMatch(text, @"^(ip6?|inet|bridge|netdev) meshnet\S*$")
               select text,
        ];

        Assert.NotEmpty(tables);
        Assert.Empty(tables.Except(FeatureList.Kernel.Select(declared => declared.Name.TrimEnd('*'))));
    }

    [Theory]
    [InlineData(DeclaredKind.Link, "^mn")]
    [InlineData(DeclaredKind.NftablesTable, @"^\S+ meshnet($|[-_])")]
    public void Every_declared_name_is_one_that_other_versions_remove(DeclaredKind kind, string pattern) => Assert.All(
        FeatureList.Kernel.Where(declared => declared.Kind == kind),
        declared => Assert.Matches(pattern, declared.Name));

    private static string NameOf(DeclaredKind kind) => kind switch
    {
        DeclaredKind.NftablesTable => "nftables table",
        DeclaredKind.IptablesChain => "iptables chain",
        DeclaredKind.Ip6tablesChain => "ip6tables chain",
        DeclaredKind.IptablesRule => "iptables rule",
        DeclaredKind.Ebpf => "eBPF",
        _ => $"{kind}".ToLowerInvariant(),
    };

    private static string TitleOf(KernelPlace place) => place switch
    {
        KernelPlace.Host => "On the host",
        KernelPlace.Network => "In each network's namespace",
        KernelPlace.Tunnel => "In the tunnel's namespace",
        KernelPlace.Edge => "In the namespace of each edge",
        KernelPlace.EdgeServer => "On an edge's server",
        KernelPlace.Clients => "In the namespace of WireGuard clients",
        _ => "In containers",
    };
}
