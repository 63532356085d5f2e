using MeshNet.Hosting.Addresses;
using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Hosting.Configuration;

/// <summary>How this host finds or founds its mesh by itself: <c>meshnet.bootstrap</c>.</summary>
/// <param name="SeedCommand">For the shell; empty for none.</param>
/// <param name="ReplacesFormer">Remove the identities that re-imaged hosts have left behind.</param>
public sealed record BootstrapSettings(ImmutableArray<SeedName> Seeds, string SeedCommand, string SecretFile, BootstrapOptions Options, bool ReplacesFormer)
{
    /// <summary>File and line of the setting, for errors that show only while the daemon runs.</summary>
    public required string SecretFileOrigin { get; init; }

    /// <inheritdoc cref="SecretFileOrigin"/>
    public required string SeedCommandOrigin { get; init; }
}

internal static class BootstrapSection
{
    /// <summary>Null if no seeds are set.</summary>
    public static BootstrapSettings? Read(SettingsReader bootstrap)
    {
        ImmutableArray<SeedName> seeds =
        [
            .. bootstrap.Texts("seeds")
                .Select(text => SeedName.Parse(text)
                    ?? throw bootstrap.Refuse("seeds", $"a list in which each is {SeedName.Allowed}, which '{text}' is not{AddressText.Hint(text)}"))
                .Distinct(),
        ];
        if (seeds.Length > SeedName.CountMax)
        {
            throw bootstrap.Refuse("seeds", $"a list of at most {SeedName.CountMax} hosts");
        }

        // The command line may carry a cloud's credentials.
        string command = bootstrap.Secret("seed-command").Trim();
        bool hasFile = bootstrap.Text("secret-file").Length > 0;
        BootstrapOptions options = new(ReadSeedsMin(bootstrap, seeds.Length, command), bootstrap.Duration("stable-margin", TimeSpan.FromSeconds(2), TimeSpan.FromHours(1)));
        bool replacesFormer = bootstrap.Flag("replace-former");
        if (seeds.IsEmpty && command.Length == 0)
        {
            return hasFile ? throw bootstrap.Refuse("secret-file", "set together with seeds or seed-command, which are both missing or misspelt") : null;
        }

        return !hasFile
            ? throw new Hocon.HoconException(
                bootstrap.OriginOf(seeds.IsEmpty ? "seed-command" : "seeds"),
                "seeds need meshnet.bootstrap.secret-file: set it to a file that holds what 'meshnet token generate' prints, the same on all hosts")
            : new(seeds, command, bootstrap.AbsolutePath("secret-file"), options, replacesFormer)
            {
                SecretFileOrigin = bootstrap.OriginOf("secret-file").ToString(),
                SeedCommandOrigin = bootstrap.OriginOf("seed-command").ToString(),
            };
    }

    /// <summary>Two majorities of one list share a host, however its names resolve. A command may at first print only the host that runs it.</summary>
    private static int ReadSeedsMin(SettingsReader bootstrap, int listed, string command) =>
        bootstrap.Number("min-seeds", 0, SeedName.CountMax) is > 0 and int given ? given : Math.Max((listed / 2) + 1, command.Length > 0 ? 2 : 1);
}
