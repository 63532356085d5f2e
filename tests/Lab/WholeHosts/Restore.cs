namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>
/// A host's disk is saved, put back once or twice, and one <c>meshnet rejoin</c> follows. The world stays as it is.
/// </summary>
internal sealed record Restore(int Host, int Times)
{
    private const string Save = "tar --xattrs -C /var/lib -cf /root/backup.tar docker meshnet";
    private const string PutBack =
        "sh -ec 'cd /var/lib; find docker meshnet -mindepth 1 -delete; tar --xattrs -xf /root/backup.tar'";

    public Step[] StepsIn(World world)
    {
        Container[] running = [.. world.Running.Where(one => one.Host == Host)];
        Line[] starts = [.. running.SelectMany(one => one.Names, (one, name) => one.Docker($"start {name}"))];

        // A restore is noticed only if the mesh has seen a change that the backup lacks.
        Line change = new(Host, "sh -ec 'meshnet network create unsaved; meshnet network rm unsaved'");
        Line[] restore = [.. Offline(PutBack), Until("meshnet status | grep -q \"has joined under a new id\"")];
        Line[] rejoin =
        [
            new(Host, "meshnet rejoin"),
            new(Host, "rm /root/backup.tar"),
            .. world.Networks.Where(network => !network.IsBridge).Select(network => network.Await(Host)),
        ];

        // Docker restarts a container with the policy 'always' even if it was stopped.
        IEnumerable<Line> stops =
            from one in world.Containers
            where one.Host == Host && !one.IsRunning
            select one.Docker($"stop {string.Join(' ', one.Names)}");
        IEnumerable<Line> restores = Enumerable.Repeat(restore, Times).SelectMany(lines => lines);
        return
        [
            new("Backup", world, [.. Offline(Save), change, .. starts, .. stops]),
            new("Restore", world, [.. restores, .. rejoin, .. starts, .. stops])
            {
                Notices = [(Host, "host-asserted-off"), .. Topology.Members.Select(one => (one, "other-host-removed"))],
            },
        ];
    }

    private Line Until(string condition) => new(Host, $"timeout 90 sh -c 'until {condition}; do sleep 0.5; done'");

    /// <summary>The command runs after a power cut, before any daemon starts.</summary>
    private Line[] Offline(string command) =>
    [
        Line.Lab($"crash {Host}"),
        Line.Lab($"boot --bare {Host}"),
        new(Host, command),
        Line.Lab($"start {Host} meshnet"),
        Line.Lab($"start {Host} dockerd"),
    ];
}
