using MeshNet.Actors.Clients;
using MeshNet.Actors.MeshNode;
using MeshNet.Node.Health;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Clients;

internal static class ClientsFeature
{
    public static readonly Feature Access = new(Open, new ProblemFeature("WireGuard clients", [ClientProblems.Unreachable]))
    {
        Question = new("the clients' actor", parts => parts.Of<ClientsActor>(), new GetClientsStatus()),
    };

    private static FeatureActor Open(HostResources host)
    {
        ClientKernel kernel = host.Opened.Add(new ClientKernel(host.Overlays.Clients, host.NameServers, host.Store, (ushort)host.Settings.Tunnel.ClientPort));
        return FeatureActor.Of("clients", (_, parts) => new ClientsActor(kernel, parts.Mesh));
    }
}
