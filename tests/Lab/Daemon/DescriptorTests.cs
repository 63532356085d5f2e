using System.Net.Sockets;

namespace MeshNet.Lab.Tests;

/// <summary>The daemon's file descriptors under a flood of connections.</summary>
public sealed class DescriptorTests(DockerLab lab) : LabTest(lab)
{
    private const string Daemon = "--pid $(cat /run/lab/meshnet.pid)";

    [Fact]
    public async Task With_1024_of_them_a_flood_of_ingress_connections_leaves_dns_and_the_driver_working()
    {
        await CreateNetworkEverywhere("demo");
        _ = (await Node1.Docker(
            "run", "-d", "--name", "cache", "--network", "demo", "--label", "meshnet.ingress=6379", "lab", "redis-server", "--protected-mode", "no")).Output;
        await Eventually.Prints("the port is open", () => Node1.Exec("redis-cli", "ping"), answer => answer == "PONG");
        string[] limits = (await Node1.Exec("sh", "-c", $"prlimit {Daemon} --nofile --raw --noheadings --output SOFT,HARD")).Output.Split(' ');
        Assert.Equal(limits[1], limits[0]);

        List<Socket> flood = [];
        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon])).Output;
        string[] start = [Path.Combine(DockerLab.RepositoryRoot(), "lab", "start"), "--prefix", Lab.Prefix];
        _ = (await Command.Run("prlimit", ["--nofile=1024", .. start, "1", LabHost.MeshNetDaemon])).Output;
        try
        {
            await Eventually.Prints("the port is back", () => Node1.Exec("redis-cli", "ping"), said => said == "PONG");
            while (flood.Count < 600)
            {
                flood.Add(await NamespaceSocket.OpenTcp(Node1.NetworkNamespace));
                await Connect(flood[^1]);
            }

            await Eventually.Becomes(
                "the refusals are reported", () => Node1.MeshNet("status"), status => status.Stdout.Contains("limit of 128 connections was reached", StringComparison.Ordinal));
            _ = (await Node1.Docker("run", "--rm", "--network", "demo", "lab", "ping", "-c", "1", "-W", "5", "cache")).Output;
        }
        finally
        {
            flood.ForEach(socket => socket.Dispose());

            // The limit and its problem outlast the flood, and the next test expects neither.
            _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon])).Output;
            _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        }
    }

    /// <summary>The reset of a connection above the bound may arrive before the connect has returned.</summary>
    private static async Task Connect(Socket socket)
    {
        Exception? failure = await Record.ExceptionAsync(() => socket.ConnectAsync(IPAddress.Loopback, 6379));
        Assert.True(failure is null or SocketException { SocketErrorCode: SocketError.ConnectionReset }, $"{failure}");
    }
}
