namespace MeshNet.Hosting.Service;

public static class DaemonProblems
{
    public static readonly ProblemType<(string parts, string seconds)> Stuck = new(
        DaemonFault.TaskFailed,
        "{parts} did not respond within {seconds} s: see the daemon's log; to restart it without disturbing any container, run 'systemctl restart meshnet'",
        Remedy.Fix("systemctl restart meshnet"))
    {
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<string> ReloadFailed = new(
        "settings-not-reloaded", Severity.Warning, "the settings were not reloaded, and the previous ones stay in effect: {error}", Remedy.Inspect("meshnet config check"))
    {
        MessageHasAdvice = true,
        Help = "Correct the line named, and reload.",
    };

    public static readonly ProblemType<string> ApplyFailed = new(
        DaemonFault.TaskFailed,
        "some of the changed settings could not be applied ({error})", Remedy.Fix("systemctl restart meshnet"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<string> RestartNeeded = new(
        "settings-need-restart",
        Severity.Notice,
        "changed settings need a restart of the daemon: {settings}; run 'systemctl restart meshnet', which does not affect containers",
        Remedy.Fix("systemctl restart meshnet"))
    {
        MessageHasAdvice = true,
        Help = "A reload applies only some settings.",
    };

    public static readonly ProblemType<string> ApiClosed = new(
        "api-not-listening", Severity.Warning, "{error}", Remedy.Inspect("meshnet config check"))
    {
        MessageHasAdvice = true,
        Help = "The management API's port is taken, its address is wrong or its certificate is bad. Containers and the CLI are unaffected, and the daemon retries.",
    };

    public static readonly ProblemType<string> DockerApiClosed = new("docker-api-not-listening", Severity.Warning, "{error}", Remedy.Inspect("meshnet config"))
    {
        MessageHasAdvice = true,
        Help = "Something else is at the path in the setting `docker-api.socket`, or that path is not writable. Until the daemon's retry succeeds, tools on this host that "
            + "read the mesh's Docker API, such as Traefik, learn of no changes.",
    };

    public static readonly ProblemType<NoValues> InUserNamespace = new(
        "daemon-in-user-namespace",
        Severity.Critical,
        "MeshNet runs in a user namespace, such as an unprivileged LXC container, where this kernel refuses nftables "
            + "rules that change packets. Containers cannot join networks with anti-spoofing (the default), and direct "
            + "networks, relayed paths, forwarded ingress and UDP ingress do not work",
        Remedy.Steps("run Docker and MeshNet in a virtual machine or a privileged container"))
    {
        Help = "Docker's `userns-remap` is not affected, because it puts only the containers into a user namespace.",
    };

    public static readonly ProblemType<(string version, string minimum)> KernelTooOld = new(
        "kernel-too-old",
        Severity.Warning,
        "this host runs Linux {version}, and MeshNet needs {minimum} or later: containers may fail to join networks",
        Remedy.Steps("install a newer kernel, and reboot"))
    {
        Help = "The daemon still starts, because a vendor may have added the missing features to an older kernel.",
    };

    public static readonly ProblemType<string> FewDescriptors = new(
        "file-descriptors-low",
        Severity.Warning,
        "the daemon uses over 90% of its {limit} file descriptors, and DNS and container starts fail when they run out: raise LimitNOFILE= in its systemd unit (--ulimit "
            + "nofile in a container) and restart it",
        Remedy.Fix("systemctl edit meshnet"))
    {
        MessageHasAdvice = true,
        Help = "See /usr/share/doc/meshnet/docs/reference/limits.md.",
    };
}
