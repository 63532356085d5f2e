namespace MeshNet.Actors.Docker.Labels;

/// <summary>Problems with containers' labels. Docker cannot change the labels of an existing container, so most remedies remove it.</summary>
public static class LabelProblems
{
    public static readonly ProblemType<(string container, string reason)> Invalid = new(
        "label-invalid", Severity.Critical, "container {container}: {reason} (it is not attached: recreate it with other labels)", Remedy.Fix("docker rm -f {container}"))
    {
        Help = "A label has an invalid value, or the container has no network namespace of its own. Remove the container and create it again.",
    };

    public static readonly ProblemType<(string container, string reason)> Ignored = new(
        "label-ignored", Severity.Warning, "container {container}: {reason} (recreate it with other labels)",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "The container has its networks, but a label is unknown or has no effect. Correct the label and create "
            + "the container again, for example with `docker compose up -d`.",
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
        "label-entry-ignored", Severity.Warning,
        "container {container}: the label {label} {reason} (recreate it with another label)",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "An entry of `meshnet.allow`, `meshnet.ingress` or `meshnet.vip` is invalid and has no effect. "
            + "Correct the label and create the container again.",
    };

    public static readonly ProblemType<(string container, string port)> OpenToAll = new(
        "label-allows-everybody",
        Severity.Warning,
        "container {container}: the label meshnet.allow opens {port} to everybody, because a comma begins a new rule",
        Remedy.Steps("replace that comma with a blank, or write 'from:* {port}' if you mean everybody"));

    public static readonly ProblemType<(string container, string label, string network)> FromImage = new(
        "image-label-loosens-network",
        Severity.Warning,
        "container {container} has the label {label} from its image, and it allows more than network {network} does",
        Remedy.Steps("create it again with its own label {label}; to accept the image's value, add a comma to it"))
    {
        Help = "The label loosens an egress list or a policy, uses an exit host, opens a port, joins a network, or "
            + "takes a service's name.",
    };

    public static readonly ProblemType<(string container, string reason)> ImageUnread = new(
        "image-not-inspected",
        Severity.Notice,
        "a label of container {container} allows more than its network does, and may come from its image: {reason}",
        Remedy.Steps("read the image's labels with 'docker image inspect'"));

    public static readonly ProblemType<(string container, string reason)> IgnoredWithoutNetwork = Ignored with
    {
        Message = "container {container}: {reason} (connect it to one, or recreate it without the label)",
    };

    public static readonly ProblemType<string> IngressWithoutNetwork = new(
        "label-ingress-without-network",
        Severity.Warning,
        "container {container}: the label meshnet.ingress does nothing, because the container is not on a meshnet network",
        Remedy.Fix("docker network connect NETWORK {container}"))
    {
        Help = "Connect the container to a network from `meshnet network ls`.",
    };

    public static readonly ProblemType<(string container, string reason)> RanEarly = new(
        "label-attached-late", Severity.Notice, "container {container} may have run briefly without its network: {reason}", Remedy.Inspect("docker logs {container}"))
    {
        Help = "The daemon could not pause the container's process until its network was ready. Pausing needs `kernel.yama.ptrace_scope` below 3, and lasts for "
            + "`driver.start-timeout` at most.",
    };

    public static readonly ProblemType<string> StartsUnwatched = new(
        "label-starts-unwatched",
        Severity.Notice,
        "container starts cannot be detected in time, so containers that attach by label may run briefly without their network: {reason}",
        Remedy.Inspect("sysctl fs.inotify"))
    {
        Help = "Usually the host has run out of inotify watches or instances. Raise the limit and restart the daemon.",
    };
}
