namespace MeshNet.Lab.Tests;

/// <summary>A start costs the same work in the kernel, however many containers the host has.</summary>
public sealed class FullHostTests(DockerLab lab) : LabTest(lab)
{
    private const int Few = 2;
    private const int Many = 20;
    private const int Rounds = 3;
    private const double RatioMax = 1.5;

    /// <summary>On a busy machine, a start takes so long that most of them overlap a periodic comparison.</summary>
    private const int RoundsMax = 25;

    [Theory]
    [InlineData("single-interface=true")]
    [InlineData("single-interface=false")]
    public async Task A_start_among_20_containers_needs_as_many_netlink_requests_as_among_2(string shape)
    {
        await CreateNetworkEverywhere("demo", "-o", shape);
        await Task.WhenAll(Enumerable.Range(0, Few).Select(Start));
        long amongFew = await CountStart(100, Rounds, enough: 0);

        foreach (int[] some in Enumerable.Range(Few, Many - Few).Chunk(6))
        {
            await Task.WhenAll(some.Select(Start));
        }

        long amongMany = await CountStart(200, RoundsMax, enough: amongFew * RatioMax);

        // The oracle has no model of egress lists.
        _ = (await Node1.Docker(["rm", "-f", .. Enumerable.Range(0, Many).Select(number => $"c{number}")])).Output;
        Figures.Print($"netlink requests of a start, {shape}: {amongFew} among {Few}, {amongMany} among {Many}");
        Assert.True(amongMany < amongFew * RatioMax, $"{amongFew} among {Few}, but {amongMany} among {Many}");
    }

    private Task<string> Start(int number) => Node1.RunIdle(
        $"c{number}", "--network", "demo", "-p", $"{9000 + number}:80", "-l", $"meshnet.service=s{number}",
        "-l", "meshnet.allow=tcp/80", "-l", "meshnet.egress=api.example.com tcp/443, 203.0.113.10");

    /// <summary>The least of several, because periodic passes add to some. Each lasts until the list is in use.</summary>
    /// <param name="enough">A count that ends the search. Work for each container would be in every one.</param>
    private async Task<long> CountStart(int first, int rounds, double enough)
    {
        List<long> counts = [];
        for (int number = first; number < first + rounds && !counts.Exists(one => one < enough); number++)
        {
            long before = await Requests();
            await Start(number);
            string name = $"c{number}";
            await Eventually.Prints("egress", () => Node1.In(name, "curl", "-m", "2", "203.0.113.10"), _ => true);
            counts.Add(await Requests() - before);
            _ = (await Node1.Docker("rm", "-f", name)).Output;
        }

        return counts.Min();
    }

    private async Task<long> Requests()
    {
        string page = await HostSocket.Get($"{Node1.Root}/run/meshnet/meshnet.sock", "/metrics");
        string line = page.Split('\n').Single(one => one.StartsWith("meshnet_netlink_requests_total", StringComparison.Ordinal));
        return long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
