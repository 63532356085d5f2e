namespace MeshNet.Protocol.Services;

/// <summary>Puts a <see cref="ServiceAnswer"/>'s reason into words, for every output.</summary>
public static class ServiceReasons
{
    /// <summary>Why the client gets those containers; empty if one service has the name and all may answer.</summary>
    public static string Explain(this ServiceAnswer answer, MeshView view) =>
        string.Join("; ", new[] { OfName(answer), OfCopy(answer, view) }.Where(part => part.Length > 0));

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

        reason += answer.Eligible.Readiest.IsEmpty ? ", but no container runs there" : ", but that host is dead";
        if (answer.Members.Readiest.FirstOrDefault(member => !member.IsOnDeadHost) is not { } other)
        {
            return reason;
        }

        string one = ShellCommand.Of($"meshnet service use {answer.Service} {NameOf(view, other.Owner)}");
        string all = ShellCommand.Of($"meshnet service use {answer.Service} --all");
        return $"{reason}. To use another host, run '{one}', or for replicas '{all}'";
    }
}
