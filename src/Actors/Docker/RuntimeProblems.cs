namespace MeshNet.Actors.Docker;

public static class RuntimeProblems
{
    public static readonly ProblemType<(string container, string runtime)> Unsupported = new(
        "runtime-unsupported",
        Severity.Critical,
        "container {container} uses the runtime {runtime}, whose own network stack gets no mesh DNS, no virtual IPs and no interface that is added after the start. "
        + "Create it again with --runtime runc",
        Remedy.Fix("docker rm -f {container}"))
    {
        Help = "gVisor and Kata Containers run a container on a kernel of their own, which MeshNet cannot configure from the host.",
    };
}
