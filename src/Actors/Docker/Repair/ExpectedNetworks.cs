namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// The networks that one container should have. Docker 29 drops a network from a container whose start fails after
/// CreateEndpoint. A user's disconnect of a stopped container looks the same, and neither sends an event, so a missing
/// network counts as lost only if a start can explain it.
/// </summary>
internal sealed class ExpectedNetworks(SavedNetworks saved)
{
    private const string NetworkingError = "failed to set up container networking";

    /// <summary>Errors up to CreateEndpoint, after which Docker keeps the network.</summary>
    private static readonly string[] s_earlyErrors =
        ["failed to create endpoint", "already in use", "no available IP", "networking: network "];

    private string _seenError = saved.SettledError;

    public string Name { get; private set; } = "";

    /// <summary>Those that it has, and those that it has lost.</summary>
    public ValueArray<ConfiguredNetwork> All { get; private set; } = saved.Networks;

    public ValueArray<ConfiguredNetwork> Lost { get; private set; }

    /// <summary>The lost networks of a container that has not run without them.</summary>
    public ValueArray<ConfiguredNetwork> Restorable { get; private set; }

    /// <summary>Those that it had before a start whose end has not been seen; null if there is no such start.</summary>
    public ConfiguredNetwork[]? AtRisk { get; set; }

    /// <summary>While a start or a loss is open, the next daemon must judge the error again.</summary>
    public SavedNetworks ToSaved() => new(All, Lost.IsEmpty && AtRisk is null ? _seenError : "");

    public void Compare(StoredContainer container)
    {
        string error = container.StartError;
        bool hasFailed = error.Contains(NetworkingError, StringComparison.Ordinal);
        bool mayHaveDropped = hasFailed && error != _seenError && !IsEarly(error);
        IEnumerable<ConfiguredNetwork> suspects = mayHaveDropped ? All : Lost.Union(AtRisk ?? []);
        _seenError = error;
        Name = container.Name;
        Lost = [.. suspects.Where(network => !container.Has(network.Name))];
        All = [.. container.Networks.Concat(Lost).OrderBy(network => network.Name, StringComparer.Ordinal)];
        Restorable = hasFailed && !container.Running ? [.. Lost.Where(network => !network.IsIncomplete)] : [];
    }

    /// <summary>A host port that is in use has similar words as an address, but fails the start later.</summary>
    private static bool IsEarly(string error) =>
        !error.Contains("external connectivity", StringComparison.Ordinal)
        && s_earlyErrors.Any(early => error.Contains(early, StringComparison.Ordinal));
}
