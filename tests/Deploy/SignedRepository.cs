namespace MeshNet.Deploy.Tests;

/// <summary>The apt and yum repositories that deploy/repository lays out, with a maintainer's key made for the test.</summary>
internal sealed class SignedRepository : IAsyncDisposable
{
    public const string Maintainer = "maintainer@meshnet.invalid";

    private readonly string _home = Directory.CreateTempSubdirectory("mn-repository-").FullName;

    public string Root => Path.Combine(_home, "public");

    public string PublicKey => File.ReadAllText(Path.Combine(Root, "meshnet.asc"));

    public async Task MakeKey(string owner) =>
        _ = (await Run("gpg", "--batch", "--passphrase", "", "--quick-generate-key", owner, "rsa2048", "sign", "never")).Output;

    public Task<CommandResult> Add(string key, params string[] packages) => Run([Path.Combine(Repository.Root, "deploy", "repository"), "--key", key, Root, .. packages]);

    public async ValueTask DisposeAsync()
    {
        _ = (await Run("gpgconf", "--kill", "all")).Output;
        Directory.Delete(_home, recursive: true);
    }

    private Task<CommandResult> Run(params string[] command) => Command.Run("env", [$"GNUPGHOME={_home}", .. command], TimeSpan.FromMinutes(3));
}
