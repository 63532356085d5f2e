namespace MeshNet.Runner.Tests;

/// <summary>Which Docker the lab takes. Shell functions stand in for apt and for the machine's programs.</summary>
public sealed class EngineChoiceTests : IDisposable
{
    private const string Machine = """
        . "$0/lab/lib/common.sh"
        use engine packages
        engines_cache=$1
        is_debian() { true; }
        dockerd() { echo 'Docker version 27.5.1, build 1'; }
        type() { [ "$2" != "${lacks:-}" ]; }
        version_served() { [ "${!1}" != offline ] && echo "${!1}"; }
        unpack_engine() { mkdir -p "$1/bin" && echo "$2" >"$1/bin/dockerd"; }
        ldd() { sed 's/.*-newglibc/GLIBC_2.99 not found/' "$@"; }
        unstable=28.5.2+dfsg4-1 testing=28.5.2+dfsg4-1 stable=26.1.5-1
        days_later() { ensure_engines newest; touch -h -d "$1 days ago" "$engines_cache/newest"; }
        """;

    private readonly DirectoryInfo _cache = Directory.CreateTempSubdirectory("mn-engines-");

    public void Dispose() => _cache.Delete(recursive: true);

    [Theory]
    [InlineData("unstable=1:31.0.1-2", "31")]
    [InlineData("unstable=31.0.1-newglibc", "28")]
    [InlineData("unstable= testing=offline", "26")]
    [InlineData("days_later 1; unstable=30.1.0-1", "28")]
    [InlineData("days_later 8; unstable=30.1.0-1", "30")]
    [InlineData("days_later 8; unstable=offline testing=offline stable=offline", "28")]
    [InlineData("is_debian() { false; }", "27")]
    public async Task The_default_is_the_newest_engine_that_this_machine_can_get(string situation, string release)
    {
        CommandResult run = await Run($"{situation}; ensure_engines newest; resolve_engine newest");

        Assert.Equal(release, run.Lines[^1]);
    }

    [Theory]
    [InlineData("lacks=dockerd; ensure_packages", "has no dockerd")]
    [InlineData("dockerd() { echo Docker version 19.03.1; }; ensure_packages", "20.10 or later")]
    [InlineData("lacks=apt-get; missing_packages() { echo jq; }; ensure_packages", "the packages jq")]
    [InlineData("check_engines 27,26", "Docker 26 can be downloaded only on Debian")]
    public async Task Without_Debian_the_scripts_say_what_is_missing_and_install_nothing(string script, string cause)
    {
        CommandResult run = await Run($"is_debian() {{ false; }}; {script}");

        run.Complains(cause, "docker-compose.lab.yml");
        Assert.Empty(run.Stdout);
    }

    private Task<CommandResult> Run(string script) =>
        Command.Run("bash", ["-c", $"{Machine}\n{script}", Repository.Root, _cache.FullName]);
}
