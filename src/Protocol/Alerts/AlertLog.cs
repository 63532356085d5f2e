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

    /// <summary>A line that was refused this often is also tried with its title alone.</summary>
    private const int RefusalsToShorten = 2;

    private const int LineLengthMax = 450;
    private const int TitleLengthMax = 120;

    public static readonly TimeSpan Quiet = TimeSpan.FromSeconds(25);

    /// <summary>An alert that returns within this time is flapping, and must then stay away as long to end.</summary>
    public static readonly TimeSpan FlappingQuiet = TimeSpan.FromMinutes(15);

    /// <summary>A host that reports an open alert this much later has an event of its own.</summary>
    private static readonly TimeSpan s_sameEvent = TimeSpan.FromMinutes(2);

    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    private PostedAlerts _posted = PostedAlerts.None;

    public PostedAlerts Posted => _posted with
    {
        Reporters = [.. _posted.Open.Select(title => (ValueArray<string>)[.. _entries[title].Reporters])],
    };

    /// <summary>The form in which an alert's title is kept.</summary>
    public static string TitleOf(string text) => Line(text, TitleLengthMax);

    /// <summary>Takes what another sender, or an earlier start of this one, has posted.</summary>
    public void Adopt(PostedAlerts posted, TimeSpan now)
    {
        if (posted.Version <= _posted.Version)
        {
            return;
        }

        // 0.7.0 had other titles for services. One that is still down is posted again.
        IEnumerable<string> open = posted.Open.Where(title => !title.StartsWith("service ", StringComparison.Ordinal));
        _posted = posted with { Open = [.. open] };
        _entries.Clear();
        foreach ((int index, string title) in posted.Open.Index().Where(one => _posted.Open.Contains(one.Item)))
        {
            _entries[title] = new(now) { ToldAt = now, Reporters = [.. posted.Reporters.ElementAtOrDefault(index)] };
        }
    }

    /// <returns>What to post now; it comes again until it is passed to <see cref="Confirm"/>.</returns>
    public AlertMessage? Poll(IEnumerable<Alert> alerts, AlertEnds ends, TimeSpan now)
    {
        ILookup<string, Alert> present = alerts.ToLookup(alert => TitleOf(alert.Title));
        foreach (string title in present.Select(same => same.Key).Union(_entries.Keys).ToArray())
        {
            Follow(title, [.. present[title]], ends, now);
        }

        string[] ended = [.. _posted.Open.Where(title => HasEnded(_entries[title], now))];
        string[] begun = FindBegun(OpenMax - _posted.Open.Length, now);
        string[] due =
            [.. begun.Union(ended).OrderBy(title => (_entries[title].WasRefusedAlone, _entries[title].Refusals))];
        if (due.Length == 0)
        {
            return null;
        }

        // What the server has refused goes alone, and after all else, so that it blocks nothing.
        Entry first = _entries[due[0]];
        List<string> lines = [];
        foreach (string title in first.Refusals == 0 ? due.TakeWhile(title => _entries[title].Refusals == 0) : due[..1])
        {
            string line = LineOf(title, hasBegun: begun.Contains(title));
            if (!WebhookBody.Fits(string.Join('\n', lines.Append(line))))
            {
                break;
            }

            lines.Add(line);
        }

        string[] told = due[..lines.Count];
        return new(string.Join('\n', lines), [.. told.Intersect(begun)], [.. told.Except(begun)])
        {
            IsNew = !first.WasRefusedAlone,
        };
    }

    /// <summary>The endpoint has accepted the message.</summary>
    public void Confirm(AlertMessage message, TimeSpan now)
    {
        _posted = new(_posted.Version + 1, [.. _posted.Open.Except(message.Ended).Union(message.Begun)]);
        foreach (Entry entry in message.Begun.Select(title => _entries[title]))
        {
            entry.Tell(now);
        }

        foreach (string title in message.Ended)
        {
            _entries[title] = new(now) { EndedAt = now };
        }
    }

    /// <summary>The endpoint has refused the message, perhaps for what one of its lines says.</summary>
    public void Refuse(AlertMessage message)
    {
        string[] titles = [.. message.Begun, .. message.Ended];
        foreach (string title in titles)
        {
            _entries[title].Refusals++;
            _entries[title].WasRefusedAlone = titles.Length == 1;
        }
    }

    private static string Line(string text, int lengthMax)
    {
        string line = Printable.Of(text.ReplaceLineEndings(" "));
        return line.Length <= lengthMax
            ? line
            : $"{line[..(char.IsHighSurrogate(line[lengthMax - 1]) ? lengthMax - 1 : lengthMax)]}...";
    }

    private static bool HasEnded(Entry entry, TimeSpan now) =>
        now - entry.SeenAt >= (entry.EndedAt is null ? Quiet : FlappingQuiet);

    /// <summary>One line, which fits a post by itself.</summary>
    private string LineOf(string title, bool hasBegun)
    {
        Entry entry = _entries[title];
        Alert[] alerts = hasBegun ? [.. entry.Untold] : entry.Last;
        string[] hosts = [.. alerts.Select(alert => alert.Host).Where(host => host.Length > 0).Distinct()];
        string lead = (hasBegun, entry.End) switch
        {
            (true, _) => hosts.Length == 0 ? "Problem" : $"Problem on {Printable.List(hosts)}",
            (_, AlertEnd.Gone) => "Not repaired, but gone with its host or its containers",
            _ => "No longer a problem",
        };
        bool isShort = alerts.Length == 0 || (entry.Refusals >= RefusalsToShorten && entry.Refusals % 2 == 0);
        string whole = $"{lead}: {(isShort ? title : alerts[0].Text)}";
        string line = Line(whole, LineLengthMax);
        return WebhookBody.Fits(line) ? line : Line(whole, LineLengthMax / 2);
    }

    private void Follow(string title, Alert[] present, AlertEnds ends, TimeSpan now)
    {
        bool isOpen = _posted.Open.Contains(title);
        present = [.. present.Where(alert => isOpen || !alert.IsExplained)];
        if (!_entries.TryGetValue(title, out Entry? entry))
        {
            entry = new(now);
            _entries[title] = entry;
        }

        entry.End = isOpen && present.Length == 0 ? ends.Judge(title, entry.Reporters) : AlertEnd.Unseen;
        if (present.Length > 0)
        {
            IEnumerable<string> hosts = present.Select(alert => alert.Host).Where(host => host.Length > 0);
            entry.Reporters = [.. entry.Reporters.Where(ends.IsSilent).Union(hosts).Order(StringComparer.Ordinal)];
            entry.See(present, now);
        }
        else if (isOpen && entry.End == AlertEnd.Unseen)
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
        string[] fitting = [.. lasting.Except(_posted.Open).Take(room), .. lasting.Intersect(_posted.Open)];
        return fitting.Any(title => _entries[title].Polls >= PollsToBegin) ? fitting : [];
    }

    private sealed class Entry(TimeSpan created)
    {
        private readonly SortedSet<string> _toldHosts = new(StringComparer.Ordinal);

        public Alert[] Last { get; private set; } = [];

        public IEnumerable<Alert> Untold => Last.Where(alert => !_toldHosts.Contains(alert.Host));

        /// <summary>The hosts that have it, and those that had it when they last answered.</summary>
        public string[] Reporters { get; set; } = [];

        public AlertEnd End { get; set; }

        /// <summary>How many posts with its line the server has refused.</summary>
        public int Refusals { get; set; }

        /// <summary>Until then, another line of the same post may have been the reason.</summary>
        public bool WasRefusedAlone { get; set; }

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
            Refusals = 0;
            WasRefusedAlone = false;
        }
    }
}

/// <param name="Begun">The titles of the alerts that it tells of.</param>
/// <param name="Ended">The titles of those whose end it tells.</param>
public sealed record AlertMessage(string Text, string[] Begun, string[] Ended)
{
    /// <summary>The server has refused none of its lines by itself.</summary>
    public bool IsNew { get; init; }
}
