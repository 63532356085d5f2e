namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>
/// Two Compose projects on one network that both have a service <c>db</c> with a volume, a proxy in a third, and a job
/// from the database's image. The shop runs on two hosts. Whichever database answers a client would have stored its
/// write: docs/concepts/names.md.
/// </summary>
internal static class Projects
{
    public const string Database = "db";

    /// <summary>The value of <see cref="World.Chosen"/> after <c>meshnet service use --all</c>.</summary>
    public const int AllHosts = 0;

    public static readonly string[] Names = [Database, $"{Database}.shop", $"{Database}.wiki"];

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
            Member("front", "proxy", hosts[0]),
            new("backup", hosts[2], [network]) { HasBuiltImage = true, Restart = "always" },
        ];

        Container Member(string project, string name, int host) =>
            new($"{project}-{name}", host, [network]) { Project = project, Restart = "always" };
    }

    /// <summary>The only databases that may answer a client's name, running or not.</summary>
    public static Container[] DatabasesOf(World world, Container client, string name)
    {
        Container[] all = [.. Databases(world).Where(one => client.Networks.Contains(one.Networks[0]))];
        string[] projects = [.. all.Select(one => one.Project!).Distinct()];
        string[] here = [.. all.Where(one => one.Host == client.Host).Select(one => one.Project!).Distinct()];
        string? meant = (name.Split('.'), projects, here) switch
        {
            ([_, var named], _, _) => named,
            _ when projects.Contains(client.Project) => client.Project,
            (_, [var only], _) => only,
            (_, _, [var only]) => only,
            _ => null,
        };
        Container[] copies = [.. all.Where(one => one.Project == meant)];
        int host = meant == "shop" && world.Chosen is { } chosen ? chosen : client.Host;
        return copies.Any(one => one.Host == host) ? [.. copies.Where(one => one.Host == host)] : copies;
    }

    /// <summary>A project has its database on several hosts, which status must report until a choice.</summary>
    public static bool HasSplitData(World world) =>
        world.Chosen is null && Databases(world).CountBy(one => one.Project!).Any(project => project.Value > 1);

    /// <summary>Status reports the name for a while on each host whose clients got no answer.</summary>
    public static bool IsAmbiguousOn(World world, int host) =>
        Databases(world).DistinctBy(one => one.Project).Count() > 1
        && Databases(world).Where(one => one.Host == host).DistinctBy(one => one.Project).Count() != 1;

    /// <summary>The primary's host dies, the standby is chosen, and the primary returns. Other choices follow.</summary>
    public static Step[] FailOver(World world)
    {
        if (Databases(world).Where(one => one.Project == "shop").ToArray() is not [var primary, var standby])
        {
            return [];
        }

        Step boot = new Incident(IncidentKind.BootAndPrune, primary.Host, "", primary.Networks[0]).StepsIn(world)[0];
        Line use = new(standby.Host, $"meshnet service use shop/db {Topology.NameOf(standby.Host)}");

        // Hosts behind NAT take a while to find each other again.
        IEnumerable<Line> heard = Topology.Members.Select(host =>
            new Line(host, "timeout 60 sh -c 'until meshnet service ls | grep -q by.choice; do sleep 0.2; done'"));
        World after = boot.After;
        return
        [
            new("Promotion", after with { Chosen = standby.Host }, [boot.Lines[0], use, .. boot.Lines[1..], .. heard]),
            new("Replicas", after with { Chosen = AllHosts }, [new(primary.Host, "meshnet service use db.shop --all")]),
            new("Forget", after, [new(standby.Host, "meshnet service forget shop/db")]),
        ];
    }

    private static IEnumerable<Container> Databases(World world) =>
        world.Containers.Where(one => one.Alias == Database);
}
