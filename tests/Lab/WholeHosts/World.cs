namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>What should exist after some steps.</summary>
internal sealed record World(Container[] Containers)
{
    /// <summary>A container whose ingress port belongs to another. It gets nothing, and status must say so.</summary>
    public Container? Rival { get; init; }

    /// <summary>The host that the operator has chosen for the shop's database; null if there is no choice.</summary>
    public int? Chosen { get; init; }

    public IEnumerable<Container> Running => Containers.Where(container => container.IsRunning);

    public IEnumerable<Network> Networks => Containers.SelectMany(container => container.Networks).Distinct();

    public Container? Find(string? name) => Array.Find(Containers, container => container.Name == name);

    public World With(Container changed) =>
        this with { Containers = [.. Containers.Select(one => one.Name == changed.Name ? changed : one)] };
}
