namespace MeshNet.Lab.Tests.Documents;

/// <summary>
/// Runs every code block of the documents for operators, from top to bottom, as a reader would. The word behind ``` says what a block is:
/// <code>
/// sh         commands, which have to succeed
/// console    commands behind "$ ", and what they print; see <see cref="ShownOutput"/> for what may differ
/// hocon      settings, which `meshnet config check` has to accept
/// nft        rules, which `nft --check` has to accept
/// text       nothing to type: a picture, or an example
/// </code>
/// Marks may follow it:
/// <code>
/// host=2       where: a number, several (2,3), or all; else on docker-node1
/// file=NAME    the text, of whatever language, is written into this file, for the blocks below
/// within=10s   it may take so long until the block is as shown: the command is repeated
/// terminal=yes the commands of a console block print to a terminal instead of a pipe; they cannot use sudo
/// skip="why"   it cannot run in the lab
/// </code>
/// Blocks of the guides for moving from other networks run only with --long.
/// What a document takes as given stands in blocks too, in comments, where readers do not see it. A document that shows `meshnet init` begins
/// on hosts that are in no mesh, any other one with all of them in one. MNET1-… is the mesh's token.
/// A block with only `sudo reboot` reboots its host in systemd's order, and one with only `lab/crash` cuts its power.
/// </summary>
[Trait("Category", "Lab")]
public sealed class DocsTests(DocsLab lab) : IClassFixture<DocsLab>
{
    private const string Tutorial = "docs/guides/moving-from-";

    private static readonly string Root = DockerLab.RepositoryRoot();

    /// <summary>All that have blocks to run, and no test of their own.</summary>
    private static readonly string[] Followed =
    [
        .. Directory.EnumerateFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Append(Path.Combine(Root, "README.md"))
            .Select(path => Path.GetRelativePath(Root, path))
            .Except(DiscoveryGuideTests.Guides)
            .Except(SetUpGuideTests.Guides)
            .Except([HomeTutorialTests.Page, ProductionTutorialTests.Page, TwoSitesRecipeTests.Page])
            .Where(path => DocsLab.BlocksOf(path).Any(block => block.Runs))
            .Order(StringComparer.Ordinal),
    ];

    public static TheoryData<string> Documents => [.. Followed.Where(document => !document.StartsWith(Tutorial, StringComparison.Ordinal))];

    public static TheoryData<string> Tutorials => [.. Followed.Where(document => document.StartsWith(Tutorial, StringComparison.Ordinal))];

    [Theory]
    [MemberData(nameof(Documents))]
    public Task Every_block_does_what_the_document_says(string document) => lab.Follow(document);

    [LongTheory]
    [MemberData(nameof(Tutorials))]
    public Task Every_block_does_what_the_tutorial_says(string document) => lab.Follow(document);
}
