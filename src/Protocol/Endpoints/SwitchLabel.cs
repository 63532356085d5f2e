namespace MeshNet.Protocol.Endpoints;

/// <summary>A container label that turns something on or off.</summary>
public static class SwitchLabel
{
    /// <returns>False if the label is absent; null if its value is invalid.</returns>
    public static bool? Read(ImmutableSortedDictionary<string, string> labels, string name) =>
        labels.GetValueOrDefault(name, "false").Trim().Trim('"', '\'').ToLowerInvariant() switch
        {
            "true" or "yes" or "on" or "1" or "" => true,
            "false" or "no" or "off" or "0" => false,
            _ => null,
        };
}
