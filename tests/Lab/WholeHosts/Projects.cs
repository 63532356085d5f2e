namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>
/// Two Compose projects on one network that both have a service <c>db</c> with a volume. The shop runs on two hosts.
/// Whichever database answers a client would have stored its write: docs/guides/dns.md.
/// </summary>
internal static class Projects
{
    public const string Database = "db";

    /// <param name="hosts">Three, in any order.</param>
    public static Container[] On(int[] hosts, Network network)
    {
        return
        [
            Member("shop", "db1", hosts[0]) with { Alias = Database },
            Member("shop", "db2", hosts[1]) with { Alias = Database },
            Member("wiki", "db", hosts[1]) with { Alias = Database },
            Member("shop", "app1", hosts[0]),
            Member("shop", "app2", hosts[1]),
            Member("wiki", "app", hosts[2]),
        ];

        Container Member(string project, string name, int host) =>
            new($"{project}-{name}", host, [network]) { Project = project, Restart = "always" };
    }

    /// <summary>The only databases that may answer a client, running or not; null if any may.</summary>
    public static Container[]? DatabasesOf(World world, Container client)
    {
        Container[] own = [.. Databases(world).Where(one => one.Project == client.Project)];
        Container[] here = [.. own.Where(one => one.Host == client.Host)];
        return here.Length > 0 ? here : own.Length > 0 ? own : null;
    }

    /// <summary>A project has its database on several hosts, which status must report.</summary>
    public static bool HasSplitData(World world) =>
        Databases(world).CountBy(one => one.Project!).Any(project => project.Value > 1);

    private static IEnumerable<Container> Databases(World world) =>
        world.Containers.Where(one => one.Alias == Database);
}
