using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

/// <summary>Over a made-up /proc.</summary>
public sealed class EngineMountsTests : IDisposable
{
    private const string Sandbox = "/var/run/docker/netns/abc";

    private readonly string _proc = Directory.CreateTempSubdirectory("mn-proc-").FullName;

    public EngineMountsTests() => Process("self", "meshnet", mounts: 1, network: 1);

    public void Dispose() => Directory.Delete(_proc, recursive: true);

    [Theory]
    [InlineData("/run", "/run/docker/netns/abc")]
    [InlineData("../run", "/run/docker/netns/abc")]
    [InlineData("../../../run", "/run/docker/netns/abc")]
    [InlineData("/var/run", Sandbox)]
    public void A_path_is_resolved_within_the_root_of_a_dockerd_that_has_its_own_mounts(string varRun, string expected)
    {
        Process("7", "dockerd", mounts: 2, network: 1);
        Directory.CreateDirectory($"{_proc}/7/root/var");
        File.CreateSymbolicLink($"{_proc}/7/root/var/run", varRun);
        EngineMounts mounts = new(_proc);

        Assert.Equal([$"{_proc}/7/root{expected}"], mounts.Translate(Sandbox));
        Assert.True(mounts.AreSeparate);
    }

    [Fact]
    public void An_ordinary_dockerd_and_one_inside_a_container_need_no_translation()
    {
        Process("7", "dockerd", mounts: 1, network: 1);
        Process("8", "dockerd", mounts: 2, network: 2);
        Process("9", "sshd", mounts: 3, network: 1);
        EngineMounts mounts = new(_proc);

        Assert.Empty(mounts.Translate(Sandbox));
        Assert.False(mounts.AreSeparate);
    }

    [Fact]
    public void A_dockerd_that_has_restarted_is_found_again()
    {
        Process("7", "dockerd", mounts: 2, network: 1);
        EngineMounts mounts = new(_proc);
        Assert.Single(mounts.Translate(Sandbox));

        Directory.Delete($"{_proc}/7", recursive: true);
        Assert.True(SpinWait.SpinUntil(() => !mounts.Translate(Sandbox).Any(), TimeSpan.FromSeconds(30)));
        Assert.True(mounts.AreSeparate);
        Process("8", "dockerd", mounts: 2, network: 1);

        Assert.True(SpinWait.SpinUntil(() => mounts.Translate(Sandbox).SequenceEqual([$"{_proc}/8/root{Sandbox}"]), TimeSpan.FromSeconds(30)));
    }

    private void Process(string id, string command, int mounts, int network)
    {
        Directory.CreateDirectory($"{_proc}/{id}/ns");
        File.WriteAllText($"{_proc}/{id}/comm", command + "\n");
        File.CreateSymbolicLink($"{_proc}/{id}/ns/mnt", $"mnt:[{mounts}]");
        File.CreateSymbolicLink($"{_proc}/{id}/ns/net", $"net:[{network}]");
    }
}
