namespace MeshNet.Protocol.Policy;

/// <summary>Which clients from outside the mesh a container accepts at its published and ingress ports.</summary>
/// <param name="Rules">Those of its label that name an address, or no sender.</param>
public sealed record OutsideRules(ValueArray<AllowRule> Rules)
{
    public static readonly OutsideRules Closed = new([]);

    /// <returns>Null if anybody is accepted, as without a rule that has an address.</returns>
    public static OutsideRules? Of(ImmutableArray<AllowRule>? policy) =>
        policy is { } rules && rules.Any(AllowAddress.IsIn) && !rules.Contains(AllowRule.Everything)
            ? new([.. AllowAddress.Written(rules).Where(rule => rule.From.Length == 0 || AllowAddress.IsIn(rule))])
            : null;

    public static bool HasPort(AllowRule rule, string protocol, ushort port) =>
        rule.Protocol.Length == 0 || rule.Ports.Contains(protocol, port);

    /// <param name="port">The container's.</param>
    /// <returns>The rule that admits the client; null if there is none.</returns>
    public AllowRule? Find(IPAddress client, string protocol, ushort port)
    {
        IPAddress address = client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : new(client.GetAddressBytes());
        return Rules.Where(rule => HasPort(rule, protocol, port))
            .Where(rule => AllowAddress.Parse(rule.From) is not { } subnet || Holds(subnet, address))
            .Select(rule => (AllowRule?)rule)
            .FirstOrDefault();
    }

    public override string ToString() => Rules.IsEmpty ? "nobody" : string.Join(", ", Rules);

    private static bool Holds(IPNetwork subnet, IPAddress address) =>
        subnet.BaseAddress.AddressFamily == address.AddressFamily && subnet.Contains(address);
}
