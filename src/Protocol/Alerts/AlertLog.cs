namespace MeshNet.Protocol.Alerts;

/// <summary>Turns polls of the mesh's alerts into one message when they begin, and one when they end.</summary>
public sealed class AlertLog
{
    /// <limit of="Management" beyond="further ones are posted when earlier ones have ended">
    /// Open problems that a webhook has been told of
    /// </limit>
    public const int OpenMax = 64;

    /// <summary>A restart of a daemon or a container is over before this many polls.</summary>
    private const int PollsToBegin = 3;

    /// <summary>With <see cref="LineLengthMax"/>, a message in ASCII fits ntfy's 4,096 bytes.</summary>
    private const int LinesMax = 8;
    private const int LineLengthMax = 450;
    private const int TitleLengthMax = 120;

    public static readonly TimeSpan Quiet = TimeSpan.FromSeconds(25);

    /// <summary>An alert that returns within this time is flapping, and must then stay away as long to end.</summary>
    public static readonly TimeSpan FlappingQuiet = TimeSpan.FromMinutes(15);

    /// <summary>A host that reports an open alert this much later has an event of its own.</summary>
    private static readonly TimeSpan s_sameEvent = TimeSpan.FromMinutes(2);

    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    public PostedAlerts Posted { get; private set; } = PostedAlerts.None;

    /// <summary>Takes what another sender, or an earlier start of this one, has posted.</summary>
    public void Adopt(PostedAlerts posted)
    {
        if (posted.Version > Posted.Version)
        {
            Posted = posted;
            _entries.Clear();
        }
    }

    /// <param name="silent">The hosts that could not be asked. What they reported last does not end.</param>
    /// <returns>What to post now; it comes again until it is passed to <see cref="Confirm"/>.</returns>
    public AlertMessage? Poll(IEnumerable<Alert> alerts, IReadOnlySet<string> silent, TimeSpan now)
    {
        ILookup<string, Alert> present = alerts.ToLookup(alert => Line(alert.Title, TitleLengthMax));
        foreach (string title in present.Select(same => same.Key).Union(Posted.Open).Union(_entries.Keys).ToArray())
        {
            Follow(title, [.. present[title]], silent, now);
        }

        string[] ended = [.. Posted.Open.Where(title => HasEnded(_entries[title], now))];
        string[] begun = FindBegun(OpenMax - Posted.Open.Length + ended.Length, now);
        if (begun.Length + ended.Length == 0)
        {
            return null;
        }

        string[] lines = [.. begun.Select(title => Describe(_entries[title])), .. ended.Select(EndOf)];
        IEnumerable<string> shown = lines.Take(LinesMax).Select(line => Line(line, LineLengthMax));
        int omitted = lines.Length - LinesMax;
        string rest = omitted > 0 ? $"\nAnd {omitted} more: see 'meshnet status --all'" : "";
        return new(string.Join('\n', shown) + rest, begun, ended);
    }

    /// <summary>The endpoint has accepted the message.</summary>
    public void Confirm(AlertMessage message, TimeSpan now)
    {
        Posted = new(Posted.Version + 1, [.. Posted.Open.Except(message.Ended).Union(message.Begun)]);
        foreach (Entry entry in message.Begun.Select(title => _entries[title]))
        {
            entry.Tell(now);
        }

        foreach (string title in message.Ended)
        {
            _entries[title] = new(now) { EndedAt = now };
        }
    }

    private static string Line(string text, int lengthMax)
    {
        string line = text.ReplaceLineEndings(" ");
        return line.Length <= lengthMax ? line : $"{line[..lengthMax]}...";
    }

    private static string Describe(Entry entry)
    {
        string[] hosts = [.. entry.Untold.Select(alert => alert.Host).Where(host => host.Length > 0).Distinct()];
        string place = hosts.Length == 0 ? "" : $" on {Printable.List(hosts)}";
        return $"Problem{place}: {entry.Untold.First().Text}";
    }

    private static bool HasEnded(Entry entry, TimeSpan now) =>
        now - entry.SeenAt >= (entry.EndedAt is null ? Quiet : FlappingQuiet);

    private string EndOf(string title) =>
        _entries[title].Last is [var last, ..] ? $"No longer a problem: {last.Text}" : $"No longer a problem: {title}";

    private void Follow(string title, Alert[] present, IReadOnlySet<string> silent, TimeSpan now)
    {
        bool isOpen = Posted.Open.Contains(title);
        present = [.. present.Where(alert => isOpen || !alert.IsExplained)];
        if (!_entries.TryGetValue(title, out Entry? entry))
        {
            entry = new(now) { ToldAt = isOpen ? now : null };
            _entries[title] = entry;
        }

        if (present.Length > 0)
        {
            entry.See(present, now);
        }
        else if (isOpen && entry.Last.Length > 0 && entry.Last.All(alert => silent.Contains(alert.Host)))
        {
            entry.SeenAt = now;
        }
        else if (now - entry.SeenAt >= Quiet && (isOpen || entry.Polls < PollsToBegin))
        {
            entry.Polls = 0;
        }

        if (!isOpen && entry.Polls == 0 && !(now - entry.EndedAt < FlappingQuiet))
        {
            _entries.Remove(title);
        }
    }

    /// <summary>What began a poll later goes along, because one cause often gives several problems.</summary>
    private string[] FindBegun(int room, TimeSpan now)
    {
        string[] lasting =
        [
            .. from one in _entries
               where one.Value.Polls >= (one.Value.SeenAt == now ? PollsToBegin - 1 : PollsToBegin)
               select one.Key,
        ];
        string[] fitting = [.. lasting.Except(Posted.Open).Take(room), .. lasting.Intersect(Posted.Open)];
        return fitting.Any(title => _entries[title].Polls >= PollsToBegin) ? fitting : [];
    }

    private sealed class Entry(TimeSpan created)
    {
        private readonly SortedSet<string> _toldHosts = new(StringComparer.Ordinal);

        public Alert[] Last { get; private set; } = [];

        public IEnumerable<Alert> Untold => Last.Where(alert => !_toldHosts.Contains(alert.Host));

        /// <summary>How many polls have found something that is not posted yet.</summary>
        public int Polls { get; set; }

        public TimeSpan SeenAt { get; set; } = created;

        public TimeSpan? ToldAt { get; set; }

        /// <summary>When it ended before, if it has.</summary>
        public TimeSpan? EndedAt { get; init; }

        public void See(Alert[] present, TimeSpan now)
        {
            Last = present;
            SeenAt = now;
            if (now - ToldAt < s_sameEvent)
            {
                _toldHosts.UnionWith(present.Select(alert => alert.Host));
            }

            Polls = Untold.Any() ? Polls + 1 : 0;
        }

        public void Tell(TimeSpan now)
        {
            _toldHosts.UnionWith(Last.Select(alert => alert.Host));
            ToldAt = now;
            Polls = 0;
        }
    }
}

/// <param name="Begun">The titles of the alerts that it tells of.</param>
/// <param name="Ended">The titles of those whose end it tells.</param>
public sealed record AlertMessage(string Text, string[] Begun, string[] Ended);
