using System.Text;
using System.Text.RegularExpressions;
using MeshNet.Linux.Files;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// While Docker before 24 removes a bridge, it stores that without its subnets. If it dies then, it panics at every
/// start when it reserves them (moby/moby#45057).
/// </summary>
public static partial class HalfRemovedBridge
{
    private const int FixedSince = 24;

    /// <limit of="Networks" beyond="a bridge that a power cut has half removed is not repaired">
    /// Bytes of Docker's network database that an import reads
    /// </limit>
    private const int BytesMax = 256 * 1024 * 1024;

    /// <summary>Docker reserves nothing for this IPAM driver. The blanks keep the record's length.</summary>
    private static ReadOnlySpan<byte> NoIpam => "\"null\"   "u8;

    /// <returns>The path of Docker's database of networks; empty if the engine does not have that fault.</returns>
    public static string StoreIfPossible(EngineDescription engine) =>
        engine is { IsPodman: false, MajorVersion: < FixedSince }
            ? $"{engine.RootDirectory}/network/files/local-kv.db"
            : "";

    /// <summary>
    /// Lets Docker start, and finish the removal by itself. The records are JSON without a checksum. Old copies of
    /// this one in free pages may change too, which does no harm.
    /// </summary>
    /// <param name="copy">Where the file is saved first. Without that copy, nothing is changed.</param>
    /// <returns>False if the network is not in that state.</returns>
    /// <exception cref="IOException">Also while Docker has the file open.</exception>
    public static bool Repair(string path, string networkId, string copy)
    {
        // FileShare.None takes the same lock as Docker does.
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        byte[] content = new byte[Math.Min(file.Length, BytesMax)];
        file.ReadExactly(content);
        int[] places =
        [
            .. from match in HalfRemoved().Matches(Encoding.Latin1.GetString(content))
               where match.Groups["id"].Value == networkId
               select match.Groups["ipam"].Index,
        ];
        if (places.Length > 0 && !File.Exists(copy))
        {
            Save(file, copy);
        }

        foreach (int place in places)
        {
            file.Position = place;
            file.Write(NoIpam);
            file.Flush(flushToDisk: true);
        }

        return places.Length > 0;
    }

    /// <summary>The copy gets its name only when it is whole, so one that exists is from before any change.</summary>
    private static void Save(FileStream file, string copy)
    {
        string draft = $"{copy}.new";
        FileStreamOptions options = new()
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        try
        {
            using (FileStream saved = new(draft, options))
            {
                file.Position = 0;
                file.CopyTo(saved);
                saved.Flush(flushToDisk: true);
            }

            File.Move(draft, copy);
            LinuxFile.SyncDirectory(Path.GetDirectoryName(copy)!);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    /// <summary>Go sorts the fields, so an intact record has <c>ipamV4Info</c> next.</summary>
    [GeneratedRegex("""
        "id":"(?<id>\w+)","inDelete":true,"ingress":false,"internal":\w+,"ipamOptions":(null|\{[^{}]*\}),
        "ipamType":(?<ipam>"default"),"ipamV4Config":"([^"\\]|\\.)*","(?!ipamV4Info)
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex HalfRemoved();
}
