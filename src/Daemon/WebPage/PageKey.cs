using System.Security.Cryptography;
using System.Text;

namespace MeshNet.Daemon.WebPage;

/// <summary>
/// The credential in the link that <c>meshnet page</c> prints. It only reads. Its file is in the run directory, so a
/// link outlasts the daemon's restart, and ends with a reboot.
/// </summary>
internal sealed class PageKey(string runDirectory)
{
    private const int HexDigits = 32;

    private readonly string _path = Path.Combine(runDirectory, "page-key");
    private readonly Lock _gate = new();

    /// <returns>Null until a link has been asked for.</returns>
    public string? Find()
    {
        lock (_gate)
        {
            // A write to a full disk leaves an empty file.
            return File.Exists(_path) && File.ReadAllText(_path) is { Length: HexDigits } key ? key : null;
        }
    }

    public string FindOrCreate()
    {
        lock (_gate)
        {
            return Find() ?? Renew();
        }
    }

    public string Renew()
    {
        string key = RandomNumberGenerator.GetHexString(HexDigits, lowercase: true);
        FileStreamOptions options = new()
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        lock (_gate)
        {
            using FileStream file = new(_path, options);
            file.Write(Encoding.ASCII.GetBytes(key));
        }

        return key;
    }
}
