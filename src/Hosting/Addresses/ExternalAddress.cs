using MeshNet.Contracts;

namespace MeshNet.Hosting.Addresses;

/// <summary>The public address of a host behind 1:1 NAT or forwarded ports.</summary>
/// <param name="Given">An IPv4 address or a DNS name, as the operator gave it.</param>
/// <param name="Address">What that stood for at the last look-up.</param>
public sealed record ExternalAddress(string Given, IPAddress Address)
{
    public const string Allowed = "an IPv4 address or a DNS name, without a port: IPv6 needs no NAT";

    public bool IsName => !IPAddress.TryParse(Given, out _);

    /// <returns>The address or name in its usual form; null if the text is not <see cref="Allowed"/>.</returns>
    public static string? Parse(string text) =>
        SeedName.Parse(text) is { Port: 0, Host: var host } && !host.Contains(':', StringComparison.Ordinal) ? host : null;

    /// <param name="former">Kept while the name still has it, so that a name with several addresses does not move the host.</param>
    /// <exception cref="ControlException">The name has no address that other hosts could use.</exception>
    public static async Task<ExternalAddress> ResolveAsync(string given, IPAddress? former, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(given, out IPAddress? literal))
        {
            return new(given, literal);
        }

        ResolvedSeeds resolved = await ResolvedSeeds.OfAsync([new(given, 0)], gossipPort: 0, cancellation);
        IPAddress[] usable =
            [.. resolved.Addresses.Select(found => found.Address).Where(address => address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(address))];
        return usable.Length > 0
            ? new(given, usable.FirstOrDefault(address => address.Equals(former)) ?? usable[0])
            : throw ControlException.Conflict(
                $"{resolved.Error ?? $"the name {given} has no IPv4 address but a loopback one"}: advertise-external needs this host's public address, or a name for it",
                RefusalCode.BadArgument);
    }

    /// <summary>The address for an init or join; null if neither the flag nor the setting gives one.</summary>
    /// <exception cref="ControlException">The flag is invalid or contradicts the setting, or the name does not resolve.</exception>
    public static async Task<ExternalAddress?> ChooseAsync(string flag, string? setting, CancellationToken cancellation)
    {
        string? given = flag.Length == 0 ? setting
            : Parse(flag) ?? throw ControlException.BadRequest($"--advertise-external '{Printable.Shorten(Printable.Of(flag))}' must be {Allowed}{AddressText.Hint(flag)}");
        return given is null ? null
            : setting is null || setting == given ? await ResolveAsync(given, former: null, cancellation)
            : throw ControlException.BadRequest($"--advertise-external is {given}, but the setting meshnet.advertise-external is {setting}: leave out one of them");
    }

    /// <summary>The address at a start. The setting replaces what a flag gave, and a stored address spares the wait for DNS.</summary>
    /// <exception cref="ControlException">The setting has a new name, which does not resolve.</exception>
    public static async Task<ExternalAddress?> ResumeAsync(string? flag, string? setting, ExternalAddress? stored, CancellationToken cancellation) =>
        (setting ?? flag) is not { } given ? null
        : stored?.Given == given ? stored
        : await ResolveAsync(given, former: null, cancellation);

    public override string ToString() => IsName ? $"{Given} ({Address})" : Given;
}
