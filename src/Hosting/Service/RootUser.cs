using MeshNet.Contracts;

namespace MeshNet.Hosting.Service;

public static class RootUser
{
    /// <exception cref="CliException">The user is not root; the message gives the reason and the sudo command.</exception>
    public static void Require(string what, string command)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new CliException($"{what}, and only root may do that: run 'sudo meshnet {command}'");
        }
    }
}
