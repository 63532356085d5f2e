using System.Text.Json;
using System.Text.Json.Nodes;
using MeshNet.Actors.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Node.Bridges;

namespace MeshNet.Node.Firewall;

/// <summary>
/// The table of Docker's nftables backend, which drops what is not for a published port. Its rules are read instead of dockerd's settings, because a changed
/// setting counts only after a restart.
/// </summary>
internal sealed class DockerTable(JsonNode[] rules)
{
    public const string Name = "ip docker-bridges";

    private const string AcceptMark = $"\"bridge-accept-fwmark\": \"{BridgeRules.Mark}/{BridgeRules.Mark}\"";
    private const string DirectRouting = "\"allow-direct-routing\": true";

    /// <summary>Without such a table it has no rules.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static DockerTable Read(NetworkNamespace host) => new(NftablesTable.Names(host).Contains(Name)
        ? [.. JsonNode.Parse(NftablesRunner.ListJson($"list table {Name}", host))!["nftables"]!.AsArray().Select(entry => entry!["rule"]).OfType<JsonNode>()]
        : []);

    /// <param name="what">Names the traffic.</param>
    /// <param name="isRouted">The packets arrive with a container's address, without DNAT.</param>
    /// <returns>Null if packets with our mark reach the containers of the bridge.</returns>
    public Problem? FindDrop(string subject, string what, string bridge, bool isRouted)
    {
        JsonNode[] forward = [.. RulesOf($"filter-forward-in__{bridge}")];
        bool needsMark = forward.Any(rule => Has(rule, "drop") && !Matches(rule).Any()) && !forward.Any(rule => Has(rule, "accept") && Matches(rule).Any(IsOurMark));
        bool needsRouting = isRouted && RulesOf("raw-PREROUTING").Any(rule => Has(rule, "drop") && Matches(rule).Any(match => IsNotFrom(match, bridge)));
        string settings = string.Join(", ", new[] { needsMark ? AcceptMark : null, needsRouting ? DirectRouting : null }.OfType<string>());
        return settings.Length == 0 ? null : FirewallProblems.DockerTableDrops.Raise(subject, (what, settings));
    }

    private static IEnumerable<JsonObject> Steps(JsonNode rule) => (rule["expr"] as JsonArray ?? []).OfType<JsonObject>();

    private static bool Has(JsonNode rule, string verdict) => Steps(rule).Any(step => step.ContainsKey(verdict));

    private static IEnumerable<JsonNode> Matches(JsonNode rule) => Steps(rule).Select(step => step["match"]).OfType<JsonNode>();

    private static bool IsMeta(JsonNode? operand, string key) => (operand as JsonObject)?["meta"]?["key"]?.ToString() == key;

    private static long? Number(JsonNode? operand) => operand?.GetValueKind() == JsonValueKind.Number ? operand.GetValue<long>() : null;

    /// <summary>"meta mark VALUE", or "meta mark &amp; MASK == VALUE".</summary>
    private static bool IsOurMark(JsonNode match)
    {
        (JsonNode? field, long? mask) = (match["left"] as JsonObject)?["&"] is JsonArray and [var left, var right] ? (left, Number(right)) : (match["left"], uint.MaxValue);
        return IsMeta(field, "mark") && match["op"]?.ToString() == "==" && Number(match["right"]) is { } value && value == (mask & Convert.ToUInt32(BridgeRules.Mark, 16));
    }

    /// <summary>"iifname != BRIDGE". With further interfaces the operator has chosen whom to trust.</summary>
    private static bool IsNotFrom(JsonNode match, string bridge) => IsMeta(match["left"], "iifname") && match["op"]?.ToString() == "!="
        && ((match["right"] as JsonObject)?["set"] is JsonArray and [var only] ? only : match["right"])?.ToString() == bridge;

    private IEnumerable<JsonNode> RulesOf(string chain) => rules.Where(rule => rule["chain"]?.ToString() == chain);
}
