using MeshNet.Actors.Tests.Docker;

namespace MeshNet.Actors.Tests.Containers;

/// <summary>A container as the operator has defined it, and its current run.</summary>
/// <param name="Network">Its mesh network; null if it has none.</param>
internal sealed record ModelContainer(char Letter, NetworkView? Network, bool IsOnBridge, bool HasLabel, bool HasPolicy)
{
    public string Id => Mesh.EngineId(Letter);

    public bool HasList => HasLabel || Network?.Record.Options.IsEmpty == false;

    /// <summary>The rest of its run. A step returns false while it waits for the daemon.</summary>
    public Queue<Func<bool>> Steps { get; } = [];

    public ModelSandbox? Sandbox { get; set; }

    public bool RunsProgram { get; set; }

    /// <summary>No daemon has seen all of this start, and Docker starts a container on a bridge anyway.</summary>
    public bool WasUnseen { get; set; }

    public ImmutableSortedDictionary<string, string> Labels => Mesh.NoText
        .SetItems(HasLabel ? [new(EgressList.Label, "none")] : [])
        .SetItems(HasPolicy ? [new(EngineNames.AllowLabel, "from:web tcp/80")] : []);

    public StoredContainer Config =>
        new($"{Letter}", false, "", [.. Networks.Select(name => new ConfiguredNetwork(name, []))])
        {
            HasEgressLabel = HasLabel,
            HasAllowLabel = HasPolicy,
        };

    public EngineContainer Row => new(Id, $"{Letter}", RunsProgram, Networks.First(), Labels, [])
    {
        References = [.. Networks.Select(name => new EngineReference(name, ""))],
    };

    private IEnumerable<string> Networks =>
        new[] { Network?.Record.Name, IsOnBridge ? "local" : null }.OfType<string>();

    public override string ToString() =>
        $"{Letter} on {string.Join('+', Networks)} with {string.Join(' ', Labels.Keys)}";
}
