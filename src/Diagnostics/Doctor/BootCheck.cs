using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Checks that the plugin will be up when dockerd starts at the next boot.</summary>
public static class BootCheck
{
    private const string Matter = "boot";

    /// <param name="unit">`systemctl show meshnet.service` as lines of KEY=VALUE; null on a host without systemd.</param>
    public static Diagnosis Evaluate(string? unit)
    {
        if (unit is null)
        {
            return Diagnosis.Of(Matter, "", DoctorProblems.NoSystemd.Raise(""));
        }

        ImmutableDictionary<string, string> values = unit.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split('=', 2))
            .Where(pair => pair.Length == 2)
            .ToImmutableDictionary(pair => pair[0], pair => pair[1].Trim());
        return Diagnosis.Of(Matter, "meshnet starts before dockerd", Problems(values).Select(type => type.Raise("")));
    }

    private static IEnumerable<ProblemType<NoValues>> Problems(ImmutableDictionary<string, string> unit)
    {
        if (unit.GetValueOrDefault("LoadState") != "loaded")
        {
            yield return DoctorProblems.NoUnit;
            yield break;
        }

        if (unit.GetValueOrDefault("UnitFileState") is not ("enabled" or "static"))
        {
            yield return DoctorProblems.UnitDisabled;
        }

        if (!unit.GetValueOrDefault("Before", "").Split(' ').Contains("docker.service"))
        {
            yield return DoctorProblems.UnitUnordered;
        }

        if (unit.GetValueOrDefault("PrivateMounts") == "yes" || unit.GetValueOrDefault("ProtectSystem", "no") != "no")
        {
            yield return DoctorProblems.UnitHidesMounts;
        }
    }
}
