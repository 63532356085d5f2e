namespace MeshNet.Lab.Tests.Comparison;

internal static class SubnetCases
{
    /// <summary>Sites share hosts, where one would take the subnet that another has just freed.</summary>
    private static readonly SemaphoreSlim s_turn = new(1);

    public static Case[] All => [new("a recreated network has its former subnet", "same", Recreate)];

    private static async Task<string> Recreate(Site site)
    {
        await s_turn.WaitAsync();
        try
        {
            string before = await CreateAndRemove(site);
            string after = await CreateAndRemove(site);
            return before == after ? "same" : "moved";
        }
        finally
        {
            s_turn.Release();
        }
    }

    private static async Task<string> CreateAndRemove(Site site)
    {
        LabHost host = site.Host;
        string name = $"recreated-{site.Name}";
        Task<CommandResult> creation = site.Network.IsMesh
            ? host.CreateNetwork(name, "-o", $"single-interface={site.Network.IsSingleInterface}")
            : host.Docker("network", "create", name);
        _ = (await creation).Output;
        string[] on = site.On(site.Network with { Name = name });
        await host.RunIdle(name, on);
        string route = await Eventually.Prints(
            $"{name} has its subnet",
            () => host.In(name, "sh", "-c", "ip route | grep '/.* dev eth0'"),
            text => text.Length > 0);
        _ = (await host.Docker("rm", "-f", name)).Output;
        _ = (await host.Docker("network", "rm", name)).Output;
        return route.Split(' ')[0];
    }
}
