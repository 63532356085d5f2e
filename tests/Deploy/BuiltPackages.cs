namespace MeshNet.Deploy.Tests;

/// <summary>What deploy/package makes of this checkout, made once for all tests.</summary>
public sealed class BuiltPackages : IAsyncLifetime
{
    /// <summary>The Debian package.</summary>
    public string Deb { get; private set; } = "";

    public string Rpm { get; private set; } = "";

    /// <summary>The file SHA256SUMS.</summary>
    public string Checksums { get; private set; } = "";

    /// <summary>The archive for other systems.</summary>
    public string Archive { get; private set; } = "";

    public async Task InitializeAsync()
    {
        // The first build on a busy machine takes minutes.
        string[] made = (await Command.Run(Path.Combine(Repository.Root, "deploy", "package"), ["--format", "deb,rpm,tar"], TimeSpan.FromMinutes(15))).Lines;
        Deb = Made(made, ".deb");
        Rpm = Made(made, ".rpm");
        Checksums = Made(made, "SHA256SUMS");
        Archive = Made(made, ".tar.gz");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    /// <summary>From a line such as "made /…/meshnet_0.1.0_amd64.deb, 40 MB (2.1 s)".</summary>
    private static string Made(string[] lines, string kind) =>
        lines.Select(line => line.Split(' ', ',')).Single(words => words[0] == "made" && words[1].EndsWith(kind, StringComparison.Ordinal))[1];
}

[CollectionDefinition(Name)]
public sealed class PackagesCollection : ICollectionFixture<BuiltPackages>
{
    public const string Name = "packages";
}
