using MeshNet.Contracts;
using MeshNet.Hocon;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Cli.Policy;

/// <summary>Derives the labels that permit the recorded connections of watched services.</summary>
public static class LabelSuggestion
{
    /// <summary>Stands for the containers whose names will not come again.</summary>
    public const string Unnamed = "unnamed containers";

    /// <summary>Services of one name on different networks belong to different applications.</summary>
    public static SuggestedLabels[] Of(IEnumerable<ContainerAccess> containers) =>
    [
        .. containers.Where(one => one.Watched)
            .Select(one => one with { Service = Lasting(one.Service) })
            .GroupBy(one => (one.Project, one.Service, one.Networks))
            .Select(same => OfService([.. same]))
            .OrderBy(one => $"{one.Project} {one.Service} {one.Networks}", StringComparer.Ordinal),
    ];

    private static string Lasting(string name) =>
        DockerNames.IsRandom(name) || ComposeNames.IsOneOff(name) ? Unnamed : name;

    private static SuggestedLabels OfService(ContainerAccess[] replicas)
    {
        ConnectionRow[] all = [.. replicas.SelectMany(one => one.Connections)];

        // A ping must not open every port.
        ConnectionRow[] pings = [.. all.Where(row => row is { Allowed: true, Inbound: true, What: "ping" })];
        ConnectionRow[] seen = [.. all.Where(row => row.Allowed).Except(pings)];
        PresentRule[] present = PresentRule.Of(replicas);
        ConnectionRow[] allowed = [.. seen.Where(IsUncovered)];
        PresentRule[] unused =
            [.. present.Where(rule => !rule.IsOutside && !all.Any(row => row.Allowed && rule.Covers(row)))];
        EgressList[] lists = [.. replicas.Select(one => one.Egress).OfType<string>().Select(EgressList.Parse)];
        string allow = Label(isInbound: true, present, allowed);
        string egress = Label(isInbound: false, present, allowed);
        IEnumerable<string?> notes =
        [
            $"watched: {Printable.List([.. replicas.Select(DurationOf)])}",
            "add what happens less often, such as certificate renewals, updates and backups",
            unused.Length > 0 ? $"kept, but not seen in use: {string.Join(", ", unused.AsEnumerable())}" : null,
            Narrower("meshnet.allow", isInbound: true),
            Narrower(EgressList.Label, isInbound: false),
            .. replicas.Where(one => one.Invalid)
                .Select(one => $"{one.Container} has an invalid label, so entries may be lost: see 'meshnet status'"),
            .. replicas.Where(one => one.Incomplete).Select(one => $"{one.Container} has more peers than are recorded"),
            .. replicas.Where(one => one.Bypass is not null)
                .Select(one => $"some connections of {one.Container} are not seen, because {one.Bypass}"),
            all.Length == 0 ? "no connection that needs a rule here is recorded" : null,
            List("left out, as it needs an entry for all ports", pings.Where(IsUncovered)),
            List("refused, and left out", all.Where(row => !row.Allowed)),
            List("left out, as no rule names the sender", allowed.Where(row => row.Inbound && !SendersOf(row).Any())),
            List("only an entry for all ports allows", allowed.Where(row => PortRange.ParseLabel(row.What) is null)),
            AllowLabel.Read(allow).Problem is { } problem ? $"meshnet.allow {problem}" : null,
            EgressList.Parse(egress).Error is { } error ? $"shorten {EgressList.Label} with wildcards: {error}" : null,
        ];
        string list = egress.Length > 0 ? egress : $"{EgressList.None}";
        return new(replicas[0].Service, replicas[0].Networks, allow, list, [.. notes.OfType<string>()])
        {
            Project = replicas[0].Project,
        };

        bool IsUncovered(ConnectionRow row) => !present.Any(rule => rule.Covers(row));

        string Label(bool isInbound, IEnumerable<PresentRule> kept, ConnectionRow[] rows) => Entries(
        [
            .. kept.Where(rule => rule.IsInbound == isInbound).Select(rule => (rule.Peer, rule.Ports)),
            .. from row in rows
               where row.Inbound == isInbound
               from peer in isInbound ? SendersOf(row) : DestinationsOf(row, lists)
               orderby peer
               select (peer, PortRange.ParseLabel(row.What)),
        ]);

        string? Narrower(string label, bool isInbound)
        {
            string needed = Label(isInbound, present.Where(rule => rule.IsOutside), seen);
            string used = Label(isInbound, present.Except(unused), allowed);
            bool isWider = used.Split(", ").Except(needed.Split(", ")).Any();
            return isWider ? $"enough for what was seen: {label}: '{needed}'" : null;
        }
    }

    private static string DurationOf(ContainerAccess container) => container.WatchedSeconds is { } seconds
        ? $"{container.Container} for {Durations.Format(TimeSpan.FromSeconds(seconds))}"
        : $"{container.Container} for an unknown time";

    private static IEnumerable<string> SendersOf(ConnectionRow row) =>
        from name in row.Names
        where AllowLabel.CanName(name) && Lasting(name) == name
        select $"from:{name}";

    /// <summary>
    /// A name can neither open a private address nor have an exit host, so those keep their form. A private address
    /// needs its name as well, for the lookup.
    /// </summary>
    private static IEnumerable<string> DestinationsOf(ConnectionRow row, EgressList[] lists)
    {
        if (AddressText.Address(row.Peer) is not { } address)
        {
            return [];
        }

        PortRange? port = PortRange.ParseLabel(row.What);
        EgressRule? rule = lists.SelectMany(list => list.Rules)
            .Where(one => one.Ports is not { } ports || (port is { } used && ports.Contains(used)))
            .FirstOrDefault(one => one.Covers(address, []));
        if (rule is { Exits.Length: > 0 })
        {
            return [$"{rule with { Ports = null }}"];
        }

        IEnumerable<string> names = row.Names.Where(DomainPattern.IsName);
        return EgressRule.IsPublic(address, []) ? names.DefaultIfEmpty($"{address}") : names.Prepend($"{address}");
    }

    /// <summary>Present rules keep their order and their ranges, which decide between exit hosts.</summary>
    private static string Entries((string Peer, PortRange? Ports)[] rules)
    {
        bool hasExits = rules.Any(rule => rule.Peer.Contains('@'));
        IEnumerable<string> entries =
            from rule in rules
            group rule.Ports by (rule.Peer, IsApart: hasExits && rule.Ports is null) into ports
            let peer = ports.Key.Peer
            select ports.Contains(null) ? peer : $"{peer} {Ranges(ports.OfType<PortRange>(), mayJoin: !hasExits)}";
        return string.Join(", ", entries);
    }

    private static string Ranges(IEnumerable<PortRange> ports, bool mayJoin)
    {
        List<PortRange> ranges = [];
        foreach (PortRange port in ports.Distinct().OrderBy(one => (one.Protocol, one.First)))
        {
            if (mayJoin && ranges is [.., var last] && last.Protocol == port.Protocol && last.Last + 1 == port.First)
            {
                ranges[^1] = last with { Last = port.Last };
            }
            else
            {
                ranges.Add(port);
            }
        }

        return string.Join(' ', ranges.Select(range => $"{range.Protocol}/{range.Numbers}"));
    }

    private static string Preposition(ConnectionRow row) => row switch
    {
        { Inbound: true } => "from",
        { What: ConnectionRecord.Lookup } => "of",
        _ => "to",
    };

    private static string? List(string title, IEnumerable<ConnectionRow> rows)
    {
        IEnumerable<string> texts = rows.Select(
            row => $"{row.What} {Preposition(row)} {Lasting(row.Names.FirstOrDefault(row.Peer))}");
        return texts.Distinct().ToArray() is [_, ..] some ? $"{title}: {Printable.List(some)}" : null;
    }
}
