namespace MeshNet.Lab.Tests.Compatibility;

/// <summary>The program of an earlier release, beside this version's on the hosts of a lab.</summary>
internal sealed record Release(string Commit, string Version)
{
    /// <summary>Where upgrade tests start.</summary>
    public static Release Last { get; } = new("b8cd084f", "0.7.0");

    public async Task Install(DockerLab lab)
    {
        string built = (await Command.Run(Path.Combine(DockerLab.RepositoryRoot(), "tests", "Compatibility", "release"), [Commit], TimeSpan.FromMinutes(15))).Output;
        // All hosts share this directory.
        _ = (await Command.Run("cp", ["-a", $"{built}/artifacts/meshnet", $"{lab.Hosts[0].Root}/run/lab/product/release"])).Output;
    }

    /// <summary>Starts a host's daemon, as the installed release or as this version. Its command line is the same program.</summary>
    public static async Task Start(DockerLab lab, LabHost host, bool isRelease)
    {
        if (isRelease)
        {
            // A release is built for the .NET runtime, which compiles its code during the first join. On a busy machine that takes longer than the default 5 s.
            _ = (await host.Exec("sh", "-ec", "echo 'meshnet.membership.join-timeout = 15s' >>/etc/meshnet/meshnet.conf")).Output;
        }

        _ = (await host.Exec("sed", "-i", $"s#/run/lab/product/[a-z/]*meshnet#/run/lab/product/{(isRelease ? "release/" : "")}meshnet#", "/run/lab/bin/meshnet")).Output;
        _ = (await lab.Script("start", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
    }
}
