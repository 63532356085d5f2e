using MeshNet.Contracts;
using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

public static class RootUser
{
    /// <summary>Null unless this process is root only in a user namespace, and that is not enough for the kernel.</summary>
    public static Problem? NamespaceProblem =>
        UserNamespace.ForbidsPayloadWrites ? DaemonProblems.InUserNamespace.Raise("") : null;

    /// <exception cref="CliException">The user is not root; the message gives the reason and the sudo command.</exception>
    public static void Require(string what, string command)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new CliException($"{what}, and only root may do that: run 'sudo meshnet {command}'");
        }
    }
}
