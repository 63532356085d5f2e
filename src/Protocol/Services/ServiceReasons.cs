namespace MeshNet.Protocol.Services;

/// <summary>Puts a <see cref="ServiceAnswer"/>'s reason into words, for every output.</summary>
public static class ServiceReasons
{
    /// <summary>Why the client gets those containers; empty if one service has the name and all may answer.</summary>
    public static string Explain(this ServiceAnswer answer, MeshView view) =>
        answer.Advise(view) is [_, ..] advice ? $"{answer.Why(view)}: {advice}" : answer.Why(view);

    /// <summary>The same without the advice.</summary>
    public static string Why(this ServiceAnswer answer, MeshView view) =>
        string.Join("; ", new[] { OfName(answer), OfCopy(answer, view) }.Where(part => part.Length > 0));

    /// <summary>How clients that wait for one host get to another; empty if they do not wait, or none runs.</summary>
    public static string Advise(this ServiceAnswer answer, MeshView view)
    {
        if (!answer.IsWaiting || answer.Members.Readiest.FirstOrDefault(any => !any.IsOnDeadHost) is not { } other)
        {
            return "";
        }

        string host = NameOf(view, other.Owner);
        string one = ShellCommand.Of($"meshnet service use {answer.Service} {host}");
        string all = ShellCommand.Of($"meshnet service use {answer.Service} --all");
        return $"to use {host} instead, promote its copy if that is a standby, and run '{one}'. "
            + $"Only if every copy may take writes, run '{all}'";
    }

    /// <summary>The names that reach each of the projects that share a name.</summary>
    public static string Alternatives(this ServiceAnswer answer) =>
        Printable.List([.. answer.Projects.Select(project => $"{answer.Name}.{project}")]);

    /// <summary>A host's name, also after it has left the mesh if a choice has it.</summary>
    public static string NameOf(MeshView view, NodeId host) => view.Nodes.GetValueOrDefault(host)?.Name
        ?? view.Choices.Values.FirstOrDefault(choice => choice.Host == host)?.HostName
        ?? host.ToShortString();

    private static string OfName(ServiceAnswer answer) => answer.Reason switch
    {
        NameReason.Unknown => "no container has that name",
        NameReason.OwnBridge => $"the client's own project has {answer.Name} on a bridge of its host",
        NameReason.OwnProject when !answer.Projects.IsEmpty => $"{answer.Name} means the client's own project first",
        NameReason.OwnHostFirst =>
            $"the network has the option {DriverOption.OwnHostFirst.Name}, and the client's host has {answer.Name}",
        NameReason.OnClientsHost =>
            $"several services have the name {answer.Name}, and this one is on the client's host",
        NameReason.Ambiguous => $"several services have the name {answer.Name}: use one of {answer.Alternatives()}",
        _ => "",
    };

    private static string OfCopy(ServiceAnswer answer, MeshView view)
    {
        string host = answer.Host is { } kept ? NameOf(view, kept) : "";
        string reason = answer.Copy switch
        {
            CopyReason.ChosenAll => $"the containers of {answer.Service} were declared replicas",
            CopyReason.ChosenHost => $"{host} was chosen for {answer.Service}",
            CopyReason.OwnCopy => $"{answer.Service} has data on several hosts, and {host} uses its own copy",
            CopyReason.OldestCopy => $"{answer.Service} has data on several hosts, and {host} has the oldest copy",
            _ => "",
        };
        if (!answer.IsWaiting)
        {
            return reason;
        }

        string obstacle = answer.Eligible.Readiest.IsEmpty ? "no container runs there" : "that host is dead";
        return $"{reason}, but {obstacle}";
    }
}
