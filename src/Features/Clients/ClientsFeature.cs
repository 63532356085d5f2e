using MeshNet.Actors.Clients;
using MeshNet.Actors.MeshNode;
using MeshNet.Cli.Clients;
using MeshNet.Linux.Clients;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Features.Clients;

public static class ClientsFeature
{
    public static readonly Feature Access = new(Open, new ProblemFeature("WireGuard clients", [ClientProblems.Unreachable]))
    {
        Question = new("the clients' actor", parts => parts.Of<ClientsActor>(), new GetClientsStatus()),
        Service = mesh => new MeshClients(mesh, mesh.Settings.Tunnel.ClientPort),
        Routes = control => new ClientRoutes(control),
        Commands = (root, context) => root.Add(ClientCommands.Create(context, MakeKeys)),
        Doctor = host => Task.FromResult(ClientChecks.Examine(host)),
        Metrics = ClientMetrics.Observe,
        Kernel = ClientObjects.Declare,
    };

    private static FeatureActor Open(HostResources host)
    {
        ClientKernel kernel = host.Opened.Add(new ClientKernel(host.Overlays.Clients, host.NameServers, host.Store, (ushort)host.Settings.Tunnel.ClientPort));
        return FeatureActor.Of("clients", (_, parts) => new ClientsActor(kernel, parts.Mesh));
    }

    private static ClientKeys MakeKeys()
    {
        WireGuardSecret secret = PrivateKeys.Make();
        return new(Convert.ToBase64String(secret.Bytes), $"{secret.ToPublic()}");
    }
}
