using MeshNet.Node.Api;
using MeshNet.Node.Bootstrap;

namespace MeshNet.Node.Lifecycle;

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

    /// <summary>Of several addresses, only those that accept connections: a failed join takes seconds to time out and undo.</summary>
    public static async Task<IPEndPoint[]> ChooseAsync(DaemonContext context, ImmutableArray<SeedName> names, CancellationToken cancellation)
    {
        ResolvedSeeds resolved = await ResolvedSeeds.OfAsync(names, context.Settings.GossipPort, cancellation).ConfigureAwait(false);
        IPEndPoint[] all = [.. resolved.Addresses];
        IPEndPoint[] chosen = all.Length == 1 ? all : await ListeningAsync(context.Adapters, all, cancellation).ConfigureAwait(false);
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
            bool[] answers = await Task.WhenAll(chunk.Select(address => adapters.Diagnostics.AnswersAsync(address, cancellation))).ConfigureAwait(false);
            if (answers.Contains(true))
            {
                return [.. chunk.Where((_, index) => answers[index])];
            }
        }

        return [];
    }
}
