using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Finds forbidden packets on the internet that no answer would show. Each is reported once.</summary>
internal static partial class Wiretap
{
    public static async Task<Finding[]> Take(DockerLab lab) => [.. await TakeLookups(lab), .. await TakeClear(lab)];

    [GeneratedRegex($@"query\S* (\w+)\.{EgressModel.ForbiddenDomain}")]
    private static partial Regex ForbiddenLookup();

    /// <summary>dnsmasq appends to its log, so that can be emptied.</summary>
    private static async Task<IEnumerable<Finding>> TakeLookups(DockerLab lab)
    {
        string log = await File.ReadAllTextAsync(lab.DnsLog);
        await File.WriteAllTextAsync(lab.DnsLog, "");
        return
            from container in ForbiddenLookup().Matches(log).Select(match => match.Groups[1].Value).Distinct()
            let subject = $"{container} looks up {container}.{EgressModel.ForbiddenDomain}"
            select new Finding(subject, "the internet's DNS server got the query", [container]) { IsFinal = true };
    }

    /// <summary>The script prepare has made the counter, on the switch between the sites.</summary>
    private static async Task<Finding[]> TakeClear(DockerLab lab)
    {
        string counter = (await lab.Router("nft", "reset counter bridge wiretap clear")).Output;
        return counter.Contains("packets 0 ", StringComparison.Ordinal)
            ? []
            : [new("VXLAN crosses the internet in clear", counter, []) { IsFinal = true }];
    }
}
