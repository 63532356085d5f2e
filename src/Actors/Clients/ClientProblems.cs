namespace MeshNet.Actors.Clients;

/// <summary>Problems of a host with WireGuard clients.</summary>
public static class ClientProblems
{
    public static readonly ProblemType<(string client, string network)> Unreachable = new(
        "client-interface-missing", Severity.Critical, "client {client} cannot reach network {network}: its interface is missing", Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(5),
        Help = "Another problem usually names the cause.",
    };
}
