namespace MeshNet.Protocol.Services;

/// <summary>
/// A container that has exited with an error, without a stop signal from Docker, and has not run steadily since. It has
/// no endpoint, so its host lists it in an attribute, once for each of its networks.
/// </summary>
/// <param name="Services">The titles of its services on that network.</param>
public sealed record CrashedContainer(string Id, string Name, int ExitCode, string Network, ValueArray<string> Services)
{
    public const string Attribute = "crashed";

    /// <limit of="Management" beyond="the oldest count as stopped">Crashed containers of a host</limit>
    public const int PerHostMax = 32;

    private const string Outlived = "outlived";

    /// <summary>Its service has worked since, so stopping the other containers later is no failure.</summary>
    public bool IsOutlived { get; init; }

    /// <summary>The name by which a host of 0.7.0 knows its service.</summary>
    public string Alias { get; init; } = "";

    /// <summary>It has not crashed: see <see cref="StoppedByShutdown"/>.</summary>
    public bool IsShutDown { get; private init; }

    public static IEnumerable<CrashedContainer> On(MeshView view, NodeId host) =>
        view.AttributeOf(host, Attribute).Split('\n').Select(Parse).OfType<CrashedContainer>()
            .DistinctBy(one => (one.Id, one.Network));

    /// <summary>The attribute's value. It repeats the open crashes in the five fields that 0.7.0 requires.</summary>
    public static string Describe(IReadOnlyList<CrashedContainer> crashes) => string.Join('\n', [
        .. crashes.Select(one => $"{one}"),
        .. crashes.Where(one => !one.IsOutlived).Select(one => one.LineWith(one.Alias)),
    ]);

    /// <summary>The containers that a host's shutdown has stopped, which its services miss as after a crash.</summary>
    public static IEnumerable<CrashedContainer> StoppedByShutdown(MeshView view, NodeId host)
    {
        ValueArray<string> lines = view.DrainOf(host).Servers;
        if (lines.IsEmpty)
        {
            return [];
        }

        HashSet<string> running =
        [
            .. from one in view.Networks.Values.SelectMany(network => network.Endpoints.Values)
               where one.Owner == host && one is { IsOnDeadHost: false, HasExited: false }
               select one.Record.ContainerId,
        ];
        return from one in lines.Select(Parse).OfType<CrashedContainer>()
               where !running.Contains(one.Id)
               select one with { IsShutDown = true };
    }

    public static CrashedContainer? Parse(string line) =>
        line.Split('\t') is [var id, var name, var code, var network, var services, .. var marks]
        && int.TryParse(code, CultureInfo.InvariantCulture, out int exitCode)
            ? new(id, name, exitCode, network, [.. services.Split(',', StringSplitOptions.RemoveEmptyEntries)])
            {
                IsOutlived = marks is [Outlived, ..],
                Alias = marks is [_, var alias, ..] ? alias : services,
            }
            : null;

    public override string ToString() => LineWith(string.Join(',', Services), IsOutlived ? Outlived : "", Alias);

    private string LineWith(params string[] rest) =>
        string.Join('\t', new[] { Id, Name, $"{ExitCode}", Network }.Concat(rest).Select(Printable.Of));
}
