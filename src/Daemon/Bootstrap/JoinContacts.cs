using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Gossip;
using MeshNet.Contracts;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Addresses;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>Turns the names and addresses of a join into the hosts to try.</summary>
internal static class JoinContacts
{
    /// <summary>Each attempt holds a socket.</summary>
    private const int ConnectionsAtOnce = 64;

    public static ImmutableArray<SeedName> Parse(string text)
    {
        try
        {
            return SeedName.ParseList(text);
        }
        catch (FormatException error)
        {
            throw ControlException.BadRequest($"{error.Message}: give a member of the mesh");
        }
    }

    /// <summary>Stores the hosts of a join that has succeeded, which stands even if they cannot be stored.</summary>
    /// <returns>False if all of them were known.</returns>
    public static bool Remember(MeshPresence presence, string text, ILoggingAdapter log)
    {
        try
        {
            return presence.Rows.Remember(Parse(text));
        }
        catch (StoreException unwritable)
        {
            log.Warning("the hosts that this one joined through were not stored: {0}", unwritable.Message);
            return true;
        }
    }

    /// <summary>A join on a member: it calls those addresses now, and again whenever it is cut off.</summary>
    /// <returns>Null if this host has learnt meanwhile that it was removed, so that it can join anew.</returns>
    public static async Task<string?> AlsoTryAsync(
        DaemonContext context, MeshPresence presence, JoinCommand command, CancellationToken cancellation)
    {
        RunningMesh mesh = presence.Mesh();
        ImmutableArray<SeedName> names = Parse(command.Address);
        bool isNew = Remember(presence, command.Address, context.System.Log);
        mesh.NameLookups.Tell(new AlsoTry(names), ActorRefs.NoSender);

        MembershipCheck check = new(context, presence);
        bool isCall = command.Token.Length == 0 && !names.IsEmpty;
        Member[] ignoring = await check.FindIgnoringAsync(mayRecover: isCall, cancellation);
        HostStanding standing = await presence.StandingAsync(cancellation);
        if (standing.IsOut)
        {
            return null;
        }

        // The addresses are called all the same, because a leave needs another host to finish.
        if (standing.Phase == HostPhase.Leaving)
        {
            throw ControlException.Conflict($"{standing.Problem}, then join", RefusalCode.NotReady);
        }

        // A member that waits for 'meshnet rejoin' calls other hosts like any member.
        if (standing.Problem is { } problem && !(isCall && standing.Phase == HostPhase.Member))
        {
            throw ControlException.Conflict($"{problem}", RefusalCode.NotReady);
        }

        if (ignoring.Length > 0)
        {
            string hosts = Printable.List([.. ignoring.Select(member => member.Name)]);
            throw ControlException.Conflict(
                $"this host has joined before, but gets no answer from {hosts}, although the gossip port is open "
                    + "there: it may have been removed or shut out. Run 'meshnet status' here and there",
                RefusalCode.NotReady);
        }

        string called = Printable.List([.. names.Select(name => name.Text)]);
        if (isCall)
        {
            return $"calling {called} for a minute: 'meshnet node ls' shows a host there once it answers or has joined";
        }

        string joined = $"already joined: this host is in mesh {mesh.Identity.Node.Cluster.ToShortString()}";
        string ignored = command.Replace.Length == 0 ? "" : ". --replace applies only while a host joins: "
            + "to remove a former identity now, find its id in 'meshnet node ls --all', "
            + "and run 'meshnet node rm ID --assert-off'";
        return isNew || (!names.IsEmpty && (await presence.MembersAsync(cancellation)).IsCutOff)
            ? $"{joined}. It now looks for other hosts of the mesh at {called}: "
                + $"'meshnet node ls' shows those that answer{ignored}"
            : $"{joined}, and nothing was changed{ignored}";
    }

    /// <summary>Of several addresses, only those that accept connections: a failed join takes seconds to time out and undo.</summary>
    public static async Task<IPEndPoint[]> ChooseAsync(DaemonContext context, ImmutableArray<SeedName> names, CancellationToken cancellation)
    {
        ResolvedSeeds resolved = await ResolvedSeeds.OfAsync(names, context.Settings.GossipPort, cancellation);
        IPEndPoint[] all = [.. resolved.Addresses];
        IPEndPoint[] chosen = all.Length == 1 ? all : await ListeningAsync(context.Adapters, all, cancellation);
        string silent = $"no answer from {string.Join<IPEndPoint>(", ", all)}: check that one of them is in a mesh, and that its gossip port is open for UDP and TCP";
        return chosen.Length > 0 ? chosen
            : names.IsEmpty ? throw ControlException.BadRequest("no host is given: add the name or address of a member of the mesh")
            : throw ControlException.Conflict(
                all.Length == 0 ? $"{resolved.Error}: give the name or address of a member" : $"{resolved.Error}; {silent}".TrimStart(';', ' '), RefusalCode.HostUnreachable);
    }

    /// <summary>Only a host that is in a mesh, or is joining one, listens on the TCP gossip port.</summary>
    public static async Task<IPEndPoint[]> ListeningAsync(IMeshAdapters adapters, IPEndPoint[] addresses, CancellationToken cancellation)
    {
        foreach (IPEndPoint[] chunk in addresses.Chunk(ConnectionsAtOnce))
        {
            SocketError[] answers = await Task.WhenAll(chunk.Select(address => adapters.Diagnostics.ConnectAsync(address, cancellation)));
            if (answers.Contains(SocketError.Success))
            {
                return [.. chunk.Where((_, index) => answers[index] == SocketError.Success)];
            }
        }

        return [];
    }
}
