namespace MeshNet.Deploy.Tests;

/// <summary>deploy/package on machines that lack some tools, and with wrong options.</summary>
[Collection(PackagesCollection.Name)]
public sealed class BuildToolTests(BuiltPackages packages)
{
    /// <summary>Runs a command with a PATH that has every program but those matching the patterns in $0.</summary>
    private const string Without = """
        programs=$(mktemp -d) && trap 'rm -r "$programs"' EXIT
        ln -s /usr/bin/* "$programs"
        ln -sf "$(command -v dotnet)" "$programs"
        (cd "$programs" && rm -f $0)
        PATH=$programs "$@"
        """;

    [Theory]
    [InlineData("gcc clang", "--format tar", "apt-get install gcc")]
    [InlineData("objcopy dpkg* rpm*", "--format deb,rpm", "apt-get install dpkg rpm binutils")]
    [InlineData("", "--arch riscv64", "use --arch amd64 or --arch arm64")]
    [InlineData("", "--format=zip", "use deb, rpm or tar")]
    [InlineData("", "--arch", "--arch needs a value")]
    public async Task What_is_missing_or_wrong_is_named_before_the_compile(string missing, string options, string error)
    {
        CommandResult result = await Package(missing, options.Split(' '));

        result.Complains(error);
        Assert.DoesNotContain("compiling", result.Stderr, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_tools_for_the_other_architecture_are_named_before_the_compile()
    {
        bool isIntel = packages.Deb.EndsWith("_amd64.deb", StringComparison.Ordinal);

        CommandResult result = await Package("*-linux-gnu-* qemu-*", "--arch", isIntel ? "arm64" : "amd64");

        result.Complains(isIntel ? "qemu-user gcc-aarch64-linux-gnu binutils-aarch64-linux-gnu libc6-dev-arm64-cross" : "qemu-user gcc-x86-64-linux-gnu");
    }

    [Fact]
    public async Task The_archive_needs_neither_dpkg_nor_rpm()
    {
        CommandResult result = await Package("dpkg* rpm*");

        Assert.Equal([packages.Archive, packages.Checksums], result.Lines.Select(line => line.Split(' ', ',')[1]));
        Assert.Contains("no .deb will be made: dpkg-deb is not installed", result.Stderr, StringComparison.Ordinal);
    }

    private static Task<CommandResult> Package(string missing, params string[] options) =>
        Command.Run("sh", ["-ec", Without, missing, Path.Combine(Repository.Root, "deploy", "package"), .. options]);
}
