using System.Text;
using MeshNet.Docker.Engine;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Docker;

public sealed class ContainerdStatesTests
{
    internal const string Sockets = """
        Num       RefCount Protocol Flags    Type St Inode Path
        0000000000000000: 00000002 00000000 00010000 0001 01 20001 /var/run/my docker/containerd/containerd.sock
        0000000000000000: 00000003 00000000 00000000 0001 03 20002 /var/run/my docker/containerd/containerd.sock
        0000000000000000: 00000002 00000000 00010000 0001 01 20003 /run/containerd/containerd.sock.ttrpc
        0000000000000000: 00000002 00000000 00010000 0001 01 20004 @/abstract/containerd.sock
        0000000000000000: 00000003 00000000 00000000 0001 03 20005
        """;

    [Fact]
    public void The_state_is_beside_the_socket_or_in_its_subdirectory() =>
        Assert.Equal(["/run/my docker/containerd", "/run/my docker/containerd/daemon"], ContainerdStates.BesideSockets(Sockets.Split('\n')));
}

public sealed class ContainerdStatesFuzzTests
{
    [Fact]
    public void Any_socket_table_gives_absolute_paths()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(
                Fuzz.Damage(random, Encoding.UTF8.GetBytes(ContainerdStatesTests.Sockets)),
                input => Assert.All(ContainerdStates.BesideSockets(Encoding.UTF8.GetString(input).Split('\n')), state => Assert.Equal('/', state[0])));
        }
    }
}
