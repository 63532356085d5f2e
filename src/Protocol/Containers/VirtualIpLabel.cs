using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Containers;

/// <summary>The label <c>meshnet.vip</c>: <c>true</c> for the container's services, or a list of names.</summary>
/// <param name="Names">The services that are to have a virtual IP, in lower case.</param>
/// <param name="Error">Why the label has no effect, as the end of a sentence about it; null if it is valid.</param>
public sealed record VirtualIpLabel(ImmutableArray<string> Names, string? Error = null)
{
    /// <limit of="Containers" beyond="the label is ignored, and reported">Services in <c>meshnet.vip</c></limit>
    public const int NamesMax = 16;

    private static readonly VirtualIpLabel s_none = new([]);

    public static VirtualIpLabel Read(ImmutableSortedDictionary<string, string> labels)
    {
        if (!labels.ContainsKey(EngineNames.VipLabel))
        {
            return s_none;
        }

        return NamesIn(labels, EngineNames.VipLabel) switch
        {
            ["false" or "no" or "off" or "0"] => s_none,
            [] or ["true" or "yes" or "on" or "1" or "auto"] => Check(ServicesIn(labels)),
            string[] names => Check(names),
        };
    }

    private static string[] ServicesIn(ImmutableSortedDictionary<string, string> labels) =>
        NamesIn(labels, EngineNames.ServiceLabel) is [_, ..] names ? names : NamesIn(labels, ComposeNames.ServiceLabel);

    private static string[] NamesIn(ImmutableSortedDictionary<string, string> labels, string label) =>
        [.. labels.Items(label).Select(NameComparer.Fold).Distinct()];

    private static VirtualIpLabel Check(string[] names)
    {
        if (names.Length == 0)
        {
            return new([], $"names no service: give the service's name, as in {EngineNames.VipLabel}=web");
        }

        if (names.Length > NamesMax)
        {
            return new([], $"asks for {names.Length} virtual IPs: name at most {NamesMax} services");
        }

        if (Array.Find(names, name => !IsName(name)) is { } wrong)
        {
            string shown = Printable.Shorten(Printable.Of(wrong));
            return new([], $"has '{shown}', which is not a name: give true or a name, and MeshNet chooses the address");
        }

        return new([.. names]);
    }

    private static bool IsName(string name) =>
        name.Any(char.IsAsciiLetter)
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')
        && DnsName.IsValid(name);
}
