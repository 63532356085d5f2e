using System.Threading.Channels;
using MeshNet.Linux.Containers;

namespace MeshNet.Node.Tests.Driver;

/// <summary>Docker switches IPv6 off while a container starts, and the kernel does not let us switch it on again.</summary>
public sealed class Ipv6EnablerTests
{
    private static readonly string[] SwitchOff = ["-qw", "net.ipv6.conf.all.disable_ipv6=1"];

    [PrivilegedTheory]
    [InlineData(typeof(IOException))]
    [InlineData(typeof(UnauthorizedAccessException))]
    public async Task A_container_that_does_not_get_ipv6_back_is_told_with_the_reason(Type refusal)
    {
        using Sandbox sandbox = new("cont");
        Assert.Equal("not again", await LoseAsync(sandbox, () => throw (Exception)Activator.CreateInstance(refusal, "not again")!));
    }

    [PrivilegedFact]
    public async Task A_container_that_has_ended_meanwhile_is_not_told()
    {
        using Sandbox sandbox = new("cont");
        Assert.Equal("nothing", await LoseAsync(sandbox, () =>
        {
            sandbox.End();
            throw new IOException("no such process");
        }));
    }

    /// <returns>What was told after IPv6 had been switched off and <paramref name="again"/> had failed.</returns>
    private static async Task<string> LoseAsync(Sandbox sandbox, Action again)
    {
        sandbox.Inside.Execute("ip", "link", "set", "lo", "up");
        Channel<string> told = Channel.CreateUnbounded<string>();
        int attached = 0;
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(20));
        Task kept = Ipv6Enabler.Run(
            sandbox.ProcessId,
            () =>
            {
                if (++attached > 1)
                {
                    again();
                }
            },
            reason => told.Writer.TryWrite(reason));
        sandbox.Inside.Execute("sysctl", SwitchOff);
        await kept.WaitAsync(timeout.Token);
        Assert.Equal(2, attached);
        return told.Reader.TryRead(out string? reason) ? reason : "nothing";
    }
}
