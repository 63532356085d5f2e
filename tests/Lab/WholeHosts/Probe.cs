namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>The internet, the LAN, a host or a container.</summary>
/// <param name="Place">As lab/exec calls it.</param>
internal sealed record Client(string Place, int? Host = null, Container? Container = null)
{
    public static readonly Client Internet = new("outside");
    public static readonly Client Lan = new("home");

    public bool IsAtHome => Host is { } host ? Topology.IsAtHome(host) : this == Lan;

    public static Client On(int host, Container? container = null) => new($"{host}", host, container);

    public Line Ask(string question) => (Host, Container) switch
    {
        (_, { } container) => container.Docker($"exec {container.Name} /usr/bin/who ask {question}"),
        ({ } host, _) => new(host, $"/opt/who ask {question}"),
        _ => Line.Lab($"exec {Place} artifacts/who ask {question}"),
    };

    public override string ToString() => Container?.Name ?? (Host is { } host ? Topology.NameOf(host) : Place);
}

/// <summary>One question, and the answers that the model accepts.</summary>
/// <param name="Target">An address, a DNS name, or a key of <see cref="Inventory.Addresses"/>.</param>
/// <param name="Servers">One of these must answer. Without any, the port must be closed.</param>
internal sealed record Probe(Client Client, string Target, Port Port, string[] Servers)
{
    /// <summary>The address that the server must see, written as a target is; null where none is promised.</summary>
    public string? Source { get; init; }

    public bool MayBeClosed { get; init; }

    /// <summary>It has the same source port every time, so conntrack remembers it through the events.</summary>
    public bool IsFlow { get; init; }

    /// <summary>For a host's port: any other server's answer is a fault, even for a moment.</summary>
    public string[]? Owners { get; init; }

    /// <summary>An answer where none is allowed may be out of date, as a name is until the news has spread.</summary>
    public bool MayLag { get; init; }

    /// <summary>The name does not exist, so it is <see cref="Wiretap"/> that tells whether the lookup left.</summary>
    public bool IsForbiddenLookup { get; init; }

    public string Question(string address) =>
        $"{Port.Protocol},{address},{Port.Number}{(IsFlow ? $",{Topology.PeerPort}" : "")}";

    /// <param name="answer">A line of <c>who ask</c>.</param>
    /// <param name="source">The address that <see cref="Source"/> stands for.</param>
    public Finding? Judge(string answer, string? source)
    {
        string[] words = answer.Split(' ', 2);
        bool isClosed = words[0] == "-";
        bool isRight = isClosed
            ? MayBeClosed || Servers.Length == 0
            : Servers.Contains(words[0]) && words[1] == (source ?? words[1]);
        if (isRight)
        {
            return null;
        }

        string expected = Servers.Length == 0 ? "no answer" : $"{string.Join(" or ", Servers)} {source}".TrimEnd();
        string[] involved = [$"{Client}", Target.Split('@')[0], words[0], .. Servers];
        return new($"{Client} asks {Question(Target)}", $"expected {expected}, got {answer}", involved)
        {
            Probe = this,
            IsFinal = !isClosed && (Owners?.Contains(words[0]) == false || (Servers.Length == 0 && !MayLag)),
        };
    }
}

/// <summary>A difference between the hosts and the model.</summary>
/// <param name="Subject">The same in every run that shows this fault.</param>
/// <param name="Involved">Names, among which are the containers that probably matter.</param>
internal sealed record Finding(string Subject, string Detail, string[] Involved)
{
    public Probe? Probe { get; init; }

    /// <summary>Waiting cannot make up for it.</summary>
    public bool IsFinal { get; init; }

    /// <summary>A daemon may be down, or run the last release.</summary>
    public bool SpoilsLab { get; init; }

    public override string ToString() => $"{Subject}: {Detail}";
}
