using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

/// <summary>Over a made-up /proc, in which systemd listens on Docker's socket.</summary>
public sealed class SocketActivationTests : IDisposable
{
    private const string Listener = "socket:[77]";

    private readonly string _root = Directory.CreateTempSubdirectory("mn-activation-").FullName;
    private readonly SocketActivation _activation;

    public SocketActivationTests()
    {
        Directory.CreateDirectory($"{_root}/proc/net");
        Directory.CreateDirectory($"{_root}/run");
        Directory.CreateSymbolicLink($"{_root}/var-run", "run");
        File.WriteAllLines($"{_root}/proc/net/unix", [
            "Num       RefCount Protocol Flags    Type St Inode Path",
            $"0000000000000000: 00000003 00000000 00000000 0001 03    78 {_root}/run/docker.sock",
            $"0000000000000000: 00000002 00000000 00010000 0001 01    77 {_root}/run/docker.sock",
            $"0000000000000000: 00000002 00000000 00010000 0001 01    79 {_root}/run/podman.sock",
        ]);
        Process(1, "systemd", Listener, "socket:[79]");
        _activation = new($"{_root}/var-run/docker.sock", $"{_root}/proc");
    }

    public void Dispose() => Directory.Delete(_root, true);

    [Fact]
    public void An_engine_is_left_alone_from_the_moment_it_closes_its_listener()
    {
        Assert.True(_activation.WouldStartEngine());
        Process(400, "dockerd", "socket:[78]", Listener);
        Assert.False(_activation.WouldStartEngine());
        File.Delete($"{_root}/proc/400/fd/1");
        Assert.True(_activation.WouldStartEngine());
    }

    [Fact]
    public void A_socket_that_systemd_does_not_hold_is_tried()
    {
        File.Delete($"{_root}/proc/1/fd/0");
        Assert.False(_activation.WouldStartEngine());
    }

    [Fact]
    public void Podman_is_started_by_its_socket_also_behind_dockers_name()
    {
        File.WriteAllText($"{_root}/run/podman.sock", "");
        File.CreateSymbolicLink($"{_root}/docker.sock", "run/podman.sock");
        Assert.False(new SocketActivation($"{_root}/docker.sock", $"{_root}/proc").WouldStartEngine());
    }

    private void Process(int id, string name, params string[] descriptors)
    {
        Directory.CreateDirectory($"{_root}/proc/{id}/fd");
        File.WriteAllText($"{_root}/proc/{id}/comm", $"{name}\n");
        for (int number = 0; number < descriptors.Length; number++)
        {
            File.CreateSymbolicLink($"{_root}/proc/{id}/fd/{number}", descriptors[number]);
        }
    }
}
