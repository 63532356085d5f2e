using System.Security.Cryptography;
using System.Text;

namespace MeshNet.Actors.Identity;

/// <summary>Distinguishes a machine from a clone of its disk (R9). Unavailable parts are empty.</summary>
/// <param name="Installation">The content of /etc/machine-id.</param>
/// <param name="Board">The UUID of the board or virtual machine.</param>
/// <param name="Disks">The serial numbers of its fixed disks, in ordinal order.</param>
public sealed record MachineIdentity(string Installation, string Board, ImmutableArray<string> Disks)
{
    /// <summary>A hash that includes the first disk. It is compared if the store lacks a readable identity.</summary>
    public string Fingerprint => FingerprintWith(Disks.Take(1));

    /// <summary>Describes why this is a different machine; null if it is the same. Disks may be added, removed or replaced.</summary>
    public string? FindDifference(MachineIdentity former) =>
        Installation != former.Installation ? "/etc/machine-id has changed"
        : Board.Length > 0 && former.Board.Length > 0 ? Board == former.Board ? null : "the UUID of the board or virtual machine has changed"
        : Disks.IsEmpty || former.Disks.IsEmpty || Disks.Any(former.Disks.Contains) ? null
        : "none of its disks is present";

    /// <summary>Compares with a stored <see cref="Fingerprint"/>, which may include any one of the disks, or none.</summary>
    public string? FindDifference(string fingerprint) =>
        FingerprintWith([]) == fingerprint || Disks.Any(disk => FingerprintWith([disk]) == fingerprint)
            ? null
            : "/etc/machine-id, the UUID of the board or virtual machine, or a disk has changed";

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Installation);
        writer.Text(Board);
        writer.Texts(Disks);
        return writer.ToArray();
    }

    public static MachineIdentity Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Text(), reader.Text(), [.. reader.Texts()]);
    }

    private string FingerprintWith(IEnumerable<string> disk) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', disk.Prepend(Board).Prepend(Installation)))).AsSpan(0, 16));
}
