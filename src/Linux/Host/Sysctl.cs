using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Host;

/// <summary>The settings of a namespace, by their path under /proc/sys/net. A <c>NamespacePlan</c> sets them.</summary>
public static class Sysctl
{
    public const string Root = "/proc/sys/net";

    /// <summary>False if the kernel was booted without IPv6.</summary>
    public static bool KernelHasIpv6 => Directory.Exists($"{Root}/ipv6/conf");

    /// <returns>Null if the kernel lacks the setting, or its link does not exist.</returns>
    public static string? Read(NetworkNamespace inside, string name) => inside.Run(() => Read(name));

    /// <summary>Skips a setting that the kernel lacks, as it lacks those of IPv6 when booted without it.</summary>
    /// <returns>A description of each change.</returns>
    internal static List<string> Ensure(NetworkNamespace inside, IEnumerable<(string Name, string Value)> settings) =>
        inside.Run(() =>
        {
            List<string> edits = [];
            foreach ((string name, string value) in settings)
            {
                if (Read(name) is { } present && present != value)
                {
                    File.WriteAllText($"{Root}/{name}", value);
                    edits.Add($"set {name} to {value}");
                }
            }

            return edits;
        });

    /// <summary>One lookup only: each step of it searches the entries of all namespaces on the machine.</summary>
    private static string? Read(string name)
    {
        try
        {
            return File.ReadAllText($"{Root}/{name}").Trim();
        }
        catch (IOException absent) when (absent is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
