using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Checks that systemd-networkd leaves our routes and routing rules alone. By default it deletes them whenever it configures a link.</summary>
public static class NetworkdCheck
{
    private const string Routes = "ManageForeignRoutes";
    private const string Rules = "ManageForeignRoutingPolicyRules";

    /// <summary>The file's name sorts after those of other drop-ins, and the last assignment wins.</summary>
    private const string Remedy = $"mkdir -p /etc/systemd/networkd.conf.d && printf '[Network]\\n{Routes}=no\\n{Rules}=no\\n' "
        + ">/etc/systemd/networkd.conf.d/zz-meshnet.conf && systemctl restart systemd-networkd";

    /// <param name="configuration">Its files, joined in order; null if it manages no link.</param>
    /// <param name="hasRoutes">MeshNet has routes over the host's own interfaces.</param>
    /// <param name="hasRules">MeshNet has routing rules, and routes in their tables.</param>
    /// <returns>Nothing where it does not matter.</returns>
    public static IEnumerable<Diagnosis> Evaluate(string? configuration, bool hasRoutes, bool hasRules)
    {
        string[] needed = hasRules ? [Routes, Rules] : hasRoutes ? [Routes] : [];
        if (configuration is null || needed.Length == 0)
        {
            return [];
        }

        string[] on = [.. needed.Where(setting => !IsOff(configuration, setting))];
        Problem deletes = DoctorProblems.Networkd.Raise("", (settings: string.Join(" and ", on), command: Remedy));
        return [Diagnosis.Of("systemd-networkd", "systemd-networkd leaves MeshNet's routes alone", on.Length == 0 ? [] : [deletes])];
    }

    private static bool IsOff(string configuration, string setting)
    {
        (string section, bool isOff) = ("", false);
        foreach (string line in configuration.Split('\n', StringSplitOptions.TrimEntries))
        {
            section = line.StartsWith('[') ? line : section;
            if (section == "[Network]" && line.Split('=', 2, StringSplitOptions.TrimEntries) is [string key, string value] && key == setting)
            {
                isOff = value.ToUpperInvariant() is "NO" or "N" or "FALSE" or "F" or "OFF" or "0";
            }
        }

        return isOff;
    }
}
