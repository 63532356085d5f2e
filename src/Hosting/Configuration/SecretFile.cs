using System.Security.Cryptography;
using System.Text;
using MeshNet.Hocon;

namespace MeshNet.Hosting.Configuration;

/// <summary>The content of <c>meshnet.bootstrap.secret-file</c>: a shared secret, or a credential for a mesh that exists.</summary>
/// <param name="Text">Never logged.</param>
/// <param name="IsExposed">Every user can read the file.</param>
public sealed record SecretFile(string Text, bool IsExposed)
{
    private const int CharactersMin = 32;
    private const int CharactersMax = 4096;

    /// <summary>The first key of a mesh that is founded with this secret; null if the file holds a credential, with which a host only joins.</summary>
    public ClusterSecret? Shared { get; private init; }

    /// <summary>The key that version 0.2.0 made of this file, quotes and all, and that its meshes still have; null if it is <see cref="Shared"/> or none.</summary>
    public ClusterSecret? Verbatim { get; private init; }

    public JoinToken? Token { get; private init; }

    /// <summary>What the mesh is told of this file; null if it holds an invitation, or a token that is the mesh's key.</summary>
    public UseSecretFile? Use => Shared is not null ? new(AdmissionToken.OfShared(Shared), IsShared: true)
        : Token is not null && AdmissionToken.Find(Token.Secret) is { } token ? new(token, IsShared: false)
        : null;

    /// <exception cref="FormatException">The file cannot be used; the message names it, and the file and line of the setting.</exception>
    public static async Task<SecretFile> ReadAsync(BootstrapSettings settings, CancellationToken cancellation)
    {
        try
        {
            // On another thread: opening a named pipe, or a file on a dead NFS mount, blocks and cannot be cancelled.
            return await Task.Run(() => Read(settings.SecretFile), cancellation).WaitAsync(cancellation);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new FormatException($"{settings.SecretFileOrigin}: the secret file {settings.SecretFile} cannot be used: {error.Message.TrimEnd('.')}", error);
        }
    }

    /// <summary>Takes all permissions on the file from other users.</summary>
    /// <returns>False if that is not possible, as on a read-only file system.</returns>
    public static bool TryProtect(string path)
    {
        const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
        try
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~Others);

            // Some file systems ignore a mode.
            return (File.GetUnixFileMode(path) & Others) == 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <exception cref="FormatException">The text is neither a secret nor a credential.</exception>
    internal static SecretFile Parse(string content, bool isExposed)
    {
        string text = SecretText.Extract(content);
        if (Invitation.Find(text) is not null)
        {
            return new(text, isExposed);
        }

        if (text.Contains("MNET1-", StringComparison.OrdinalIgnoreCase))
        {
            return new(text, isExposed) { Token = JoinToken.Parse(text) };
        }

        // An error message or a template's placeholder in the file would otherwise become a key that anyone can guess.
        ClusterSecret shared = KeyOf(text)
            ?? throw new FormatException($"it must hold one random word of {CharactersMin} to {CharactersMax} ASCII characters, a token or an invitation");
        return new(text, isExposed) { Shared = shared, Verbatim = content.Trim() == text ? null : KeyOf(content.Trim()) };
    }

    public override string ToString() => "(secret)";

    private static ClusterSecret? KeyOf(string word) => word.Length is < CharactersMin or > CharactersMax || word.Any(character => character is <= ' ' or > '~')
        ? null
        : new(HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.ASCII.GetBytes(word), ClusterSecret.Length, info: "meshnet bootstrap secret 1"u8.ToArray()));

    private static SecretFile Read(string path)
    {
        using FileStream file = File.OpenRead(path);
        return Parse(SecretText.Read(file), File.GetUnixFileMode(file.SafeFileHandle).HasFlag(UnixFileMode.OtherRead));
    }
}
