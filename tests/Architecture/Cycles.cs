using System.Xml.Linq;

namespace MeshNet.Architecture.Tests;

/// <summary>The folders of a project depend on each other in one direction only.</summary>
public sealed class Cycles
{
    /// <summary>The folders that are still part of a cycle. Nothing is added here.</summary>
    private static readonly Dictionary<string, string> s_known = new()
    {
        ["Messages"] = "AdminCluster Clients Driver Epochs Identity Keys Membership Ownership Paths Records "
            + "Replication Requests Views Wire",
        ["Protocol"] = "Bridges Clients Endpoints Epochs Expose Ipam Keys Membership Mesh Networks Ownership "
            + "Replication",
        ["Actors"] = ". Dns Driver Expose Firewall GatewayBridge Gossip Membership MeshNode Paths Transport "
            + "Transport/Sealing",
    };

    public static TheoryData<string> Projects => [.. Repository.Projects];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_has_no_cycle_but_the_known_ones(string project)
    {
        string root = Path.Combine(Repository.Root, "src", project);
        IEnumerable<SourceFile> files =
            from path in Repository.Sources(project)
            let folder = Path.GetRelativePath(root, Path.GetDirectoryName(path)!)
            select new SourceFile(folder, string.Join('\n', Line.Of(path).Select(line => line.Code)));
        IEnumerable<string> global = XDocument.Load(Path.Combine(root, $"MeshNet.{project}.csproj"))
            .Descendants("Using")
            .Select(item => item.Attribute("Include")!.Value);

        string[] arrows = [.. new FolderGraph([.. files], [.. global]).ArrowsInCycles()];

        IEnumerable<string> folders = arrows.Select(arrow => arrow.Split(' ')[0]).Distinct();
        string found = string.Join(' ', folders.Order(StringComparer.Ordinal));
        string known = s_known.GetValueOrDefault(project, "");
        Assert.True(found == known, $"in cycles: {found}\n{string.Join(", ", arrows)}");
    }

    [Fact]
    public void A_cycle_through_a_using_and_an_enclosing_namespace_is_found()
    {
        SourceFile top = new(".", "using P.A;\nnamespace P;\npublic class Top(Low low);");
        SourceFile low = new("A", "namespace P.A;\npublic class Low(Top top);");

        Assert.Equal(2, new FolderGraph([top, low], []).ArrowsInCycles().Count());
        Assert.Empty(new FolderGraph([top, new("A", "namespace P.A;\npublic class Low;")], []).ArrowsInCycles());
    }
}
