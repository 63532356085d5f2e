namespace MeshNet.Messages;

/// <summary>The names of the host, network and container that a log line is about; null for each that it does not name.</summary>
public readonly record struct About(string? Host = null, string? Network = null, string? Container = null)
{
    public About Or(About other) => new(Host ?? other.Host, Network ?? other.Network, Container ?? other.Container);

    /// <summary>An argument for a log line that prints as the given value.</summary>
    public IAbout Says(object text) => new Argument(this, text);

    private sealed record Argument(About About, object Text) : IAbout
    {
        public override string ToString() => $"{Text}";
    }
}

/// <summary>An argument of a log line that gives a JSON log its fields.</summary>
public interface IAbout
{
    About About { get; }
}
