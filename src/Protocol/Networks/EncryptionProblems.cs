namespace MeshNet.Protocol.Networks;

public static class EncryptionProblems
{
    public static readonly ProblemType<string> NetworkUnencrypted = new(
        "network-unencrypted",
        Severity.Notice,
        "network {network} is not encrypted: meshnet.overlay.encrypted = always was not set where it was created. Set it on every host, and recreate the network",
        Remedy.None)
    {
        Help = "The setting `meshnet.overlay.encrypted = always` encrypts only the networks that are created on a host that has that setting. "
            + "To encrypt all traffic of this host, on any network, set `meshnet.overlay.encrypt-all-paths = on`.",
    };
}
