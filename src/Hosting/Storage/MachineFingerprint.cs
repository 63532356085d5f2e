using MeshNet.Actors.Identity;

namespace MeshNet.Hosting.Storage;

/// <summary>Reads the identifiers that distinguish this machine from a clone (R9): machine-id, the DMI product UUID and disk serials.</summary>
public static class MachineFingerprint
{
    /// <param name="root">"/", or a substitute directory in tests.</param>
    public static MachineIdentity Read(string root = "/")
    {
        string disks = Path.Combine(root, "sys/block");

        // Only fixed disks with a serial number: loop devices, RAM disks and removable media come and go.
        IEnumerable<string> serials = (Directory.Exists(disks) ? Directory.GetDirectories(disks) : [])
            .Where(disk => ReadText(Path.Combine(disk, "removable")) == "0")
            .Select(disk => ReadText(Path.Combine(disk, "serial")) + ReadText(Path.Combine(disk, "device/serial")))
            .Where(serial => serial.Length > 0)
            .Order(StringComparer.Ordinal);
        return new(ReadText(Path.Combine(root, "etc/machine-id")), ReadText(Path.Combine(root, "sys/class/dmi/id/product_uuid")), [.. serials]);
    }

    private static string ReadText(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path).Trim() : "";
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // Some boards deny the read; the other identifiers still distinguish machines.
            return "";
        }
    }
}
