namespace MeshNet.Lab.Tests.Comparison;

/// <summary>Uses the features that have rules of their own on a host, so that a case shows if one disturbs another.</summary>
internal static class FeaturesInUse
{
    private static readonly (string Name, string Option)[] s_networks =
        [("f-secret", "encrypted"), ("f-routed", "mode=routed"), ("f-groups", "multicast")];

    public static async Task Start(params LabHost[] hosts)
    {
        foreach ((string name, string option) in s_networks)
        {
            _ = (await hosts[0].CreateNetwork(name, "-o", option)).Output;
        }

        await Task.WhenAll(hosts.Select(Start));
    }

    public static Task Stop(params LabHost[] hosts) => Task.WhenAll(hosts.Select(host => host.Exec("sh", "-c", $"""
        meshnet client rm phone{host.Number}
        meshnet network unexpose f-groups
        meshnet bridge withdraw f-lan
        docker rm -f listed{host.Number} guarded{host.Number} routed{host.Number}
        docker network rm f-lan
        """)));

    private static async Task Start(LabHost host)
    {
        int number = host.Number;
        await Eventually.Becomes("the features' networks", host.Networks, all => s_networks.All(one => all.Contains(one.Name)));
        await host.RunIdle($"listed{number}", "--network", "f-secret", "-l", "meshnet.egress=internet tcp/443");
        await host.RunIdle($"routed{number}", "--network", "f-routed");
        await host.RunIdle(
            $"guarded{number}", "--network", "f-groups", "-l", "meshnet.allow=tcp/80", "-l", "meshnet.service=guarded",
            "-l", "meshnet.vip=true");
        _ = (await host.Exec("sh", "-ec", $"""
            docker network create --subnet 172.29.{number}.0/24 -o com.docker.network.bridge.name=f-lan f-lan
            meshnet network expose f-groups
            meshnet client add phone{number} --network f-groups
            """)).Output;
        await Eventually.Prints("the bridge is exported", () => host.MeshNet("bridge", "export", "f-lan"), _ => true);
    }
}
