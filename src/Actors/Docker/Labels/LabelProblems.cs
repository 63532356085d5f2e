namespace MeshNet.Actors.Docker.Labels;

/// <summary>Problems with containers' labels. Docker cannot change the labels of an existing container, so most remedies remove it.</summary>
public static class LabelProblems
{
    public static readonly ProblemType<(string container, string reason)> Invalid = new(
        "label-invalid",
        Severity.Critical,
        "container {container}: {reason} (it is not attached: recreate it with other labels)", Remedy.Fix("docker rm -f {container}"))
    {
        Help = "A label is unknown, has an invalid value, or has no effect on this container. Correct it and create "
            + "the container again, for example with `docker compose up -d`. A name after the `@` of "
            + "`meshnet.ingress` must be in `meshnet node ls` or `meshnet edge ls`.",
    };

    public static readonly ProblemType<(string container, string reason)> Ignored = new(
        Invalid,
        "container {container}: {reason} (recreate it with other labels)",
        Remedy.Inspect("docker inspect {container}"))
    {
        Severity = Severity.Warning,
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<(string container, string reason)> AttachFailed = new(
        "label-attach-failed", Severity.Critical, "container {container}: {reason}", Remedy.Inspect("docker inspect {container}"))
    {
        // A container that exits at once can fail its first attempt.
        Delay = TimeSpan.FromSeconds(2),
        Help = "The container lacks a network, a published port or DNS, for example because the network does not exist or the port or address is taken. "
            + "The daemon retries until the cause is gone.",
    };

    public static readonly ProblemType<(string container, string label, string reason)> EntryIgnored = new(
        Invalid,
        "container {container}: the label {label} {reason} (recreate it with another label)",
        Remedy.Inspect("docker inspect {container}"))
    {
        Severity = Severity.Warning,
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<(string container, string port)> PortOfSender = new(
        "label-port-of-sender",
        Severity.Notice,
        "container {container}: the label meshnet.allow opens {port} only to the sender before it",
        Remedy.Steps("remove the comma before it, or write 'from:* {port}' if you mean everybody"));

    public static readonly ProblemType<(string container, string labels)> FromImage = new(
        "image-label-ignored",
        Severity.Warning,
        "container {container} has these labels from its image, so they open nothing: {labels}",
        Remedy.Steps(
            "create it again with the label meshnet.trust-image=true to obey them, or =false if this is meant"))
    {
        Help = "A label that you gave yourself counts as the image's if the image has the same value. If that is so "
            + "for `meshnet.trust-image=true`, write `yes`.",
    };

    public static readonly ProblemType<(string container, string labels)> ImageRemoved = FromImage with
    {
        Message = "container {container} may have these labels from its image, which Docker no longer has, so they "
            + "open nothing: {labels}",
    };

    public static readonly ProblemType<(string container, string reason)> IgnoredWithoutNetwork = Ignored with
    {
        Message = "container {container}: {reason} (connect it to one, or recreate it without the label)",
    };

    public static readonly ProblemType<string> IngressWithoutNetwork = new(
        Invalid,
        "container {container}: the label meshnet.ingress does nothing, because the container is not on a meshnet network",
        Remedy.Fix("docker network connect NETWORK {container}"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string container, string reason)> RanEarly = new(
        "label-attached-late", Severity.Notice, "container {container} may have run briefly without its network: {reason}", Remedy.Inspect("docker logs {container}"))
    {
        Help = "The daemon could not pause the container's process until its network was ready. Pausing needs `kernel.yama.ptrace_scope` below 3, and lasts for "
            + "`driver.start-timeout` at most.",
    };

    public static readonly ProblemType<string> StartsUnwatched = new(
        GatewayProblems.ForwardingOff,
        "container starts cannot be detected in time, so containers that attach by label may run briefly without their network: {reason}",
        Remedy.Inspect("sysctl fs.inotify"))
    {
        Severity = Severity.Notice,
    };
}
