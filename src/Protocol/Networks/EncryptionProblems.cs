namespace MeshNet.Protocol.Networks;

public static class EncryptionProblems
{
    public static readonly ProblemType<(string host, string networks)> HostSendsCleartext = new(
        "host-cannot-encrypt",
        Severity.Critical,
        "host {host} runs an earlier version of MeshNet without encryption, so what its containers send on encrypted networks ({networks}) is not encrypted: update it, or "
            + "remove it from the mesh",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "The host joined with an earlier version, or was downgraded.",
    };

    public static readonly ProblemType<string> NetworkUnencrypted = new(
        "network-unencrypted",
        Severity.Notice,
        "network {network} is not encrypted: meshnet.overlay.encrypted = always was not set where it was created. Set it on every host, and recreate the network",
        Remedy.None)
    {
        Help = "The setting `meshnet.overlay.encrypted = always` encrypts only the networks that are created on a host that has that setting.",
    };
}
