using MeshNet.Contracts;
using MeshNet.Hosting.Service;
using MeshNet.Protocol.Bootstrap;
using MeshNet.Protocol.Keys;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>Exchanges an invitation, or a token that only admits, for the mesh's key. Not thread-safe.</summary>
/// <param name="gossipPort">This host's. The exchange uses it if it is free, because a member behind NAT that calls this host can be answered only from there.</param>
internal sealed class InvitationRedeemer(int gossipPort)
{
    private const int CallersMax = 8;
    private const int Tries = 10;
    private const int ReplyBytesMax = 2048;

    private static readonly TimeSpan s_retry = TimeSpan.FromMilliseconds(500);

    /// <summary>Kept until a join succeeds, so that repeating a failed one costs no further use.</summary>
    private KeyPair? _ephemeral;

    public void Forget() => _ephemeral = null;

    /// <param name="others">Also tried if the issuer does not answer at once, because its address may have changed.</param>
    /// <returns>The token, and the address at which the issuer answered.</returns>
    public async Task<(JoinToken Token, IPEndPoint Issuer)> RedeemAsync(Invitation invitation, IEnumerable<IPEndPoint> others, CancellationToken cancellation)
    {
        IPEndPoint[] all = [.. others.Where(other => other.AddressFamily == invitation.Issuer.AddressFamily).Prepend(invitation.Issuer).Distinct()];
        Asking asking = new(invitation.Cluster, invitation.Secret, _ephemeral ??= KeyPair.Make(new CryptoRandom()), verdict => Refusal(invitation, verdict));
        (ClusterSecret? key, IPEndPoint issuer, string cause) = await AskAsync(asking, all, cancellation);
        return key is not null ? (new(invitation.Cluster, key), issuer) : throw ControlException.Conflict(
            $"no answer from {invitation.Issuer}{cause}, which issued invitation {invitation.Id} and alone can accept it: check that it is in its mesh and that UDP port "
            + $"{invitation.Issuer.Port} is open, or run 'meshnet token create' on another member",
            RefusalCode.HostUnreachable);
    }

    /// <returns>The token that holds the mesh's key, and the contact that answered.</returns>
    public async Task<(JoinToken Token, IPEndPoint Member)> RedeemAsync(ClusterId mesh, AdmissionToken token, IPEndPoint[] contacts, CancellationToken cancellation)
    {
        Asking asking = new(mesh, token.Channel, KeyPair.Of(token), _ => ControlException.Forbidden(
            $"token {token.Id} was revoked by 'meshnet token revoke', a key rotation or the removal of the host that printed it: run 'meshnet token' on a member for a new one"))
        {
            Fresh = KeyPair.Make(new CryptoRandom()),
        };
        string causes = "";
        foreach (IGrouping<AddressFamily, IPEndPoint> family in contacts.GroupBy(contact => contact.AddressFamily))
        {
            (ClusterSecret? key, IPEndPoint member, string cause) = await AskAsync(asking, [.. family], cancellation);
            if (key is not null)
            {
                return (new(mesh, key), member);
            }

            causes += cause;
        }

        throw ControlException.Conflict($"no answer from {string.Join<IPEndPoint>(", ", contacts)}{causes}", RefusalCode.HostUnreachable);
    }

    /// <param name="all">Of one address family. The first is asked alone for a second.</param>
    /// <returns>Without an answer, no key, and the socket's error if there was one.</returns>
    private async Task<(ClusterSecret? Key, IPEndPoint Source, string Cause)> AskAsync(Asking asking, IPEndPoint[] all, CancellationToken cancellation)
    {
        using SideChannel channel = new(asking.Mesh, asking.Channel);
        HashSet<IPEndPoint> callers = [];
        string cause = "";
        try
        {
            using Socket socket = new(all[0].AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            Bind(socket);
            for (int tries = 0; tries < Tries; tries++)
            {
                foreach (IPEndPoint to in all.Take(tries < 2 ? 1 : all.Length).Union(callers))
                {
                    cause = Send(socket, to, channel.Seal(InvitationExchange.Request(asking.Own.Public, asking.Fresh?.Public))) ?? cause;
                }

                if (await ReplyAsync(socket, channel, asking, callers, cancellation) is { } reply)
                {
                    // A host with several addresses may answer from one that it does not advertise.
                    return (reply.Key, all.Contains(reply.Source) || callers.Contains(reply.Source) ? reply.Source : all[0], "");
                }
            }
        }
        catch (SocketException error)
        {
            cause = $" ({error.Message})";
        }

        return (null, all[0], cause);
    }

    private void Bind(Socket socket)
    {
        IPAddress any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        try
        {
            socket.Bind(new IPEndPoint(any, gossipPort));
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            // A removed host still listens there, and so does one that waits for its seeds.
            socket.Bind(new IPEndPoint(any, 0));
        }
    }

    /// <returns>Why the datagram was not sent; null if it was.</returns>
    private static string? Send(Socket socket, IPEndPoint to, byte[] packet)
    {
        try
        {
            socket.SendTo(packet, to);
            return null;
        }
        catch (SocketException error)
        {
            return $" ({to.Address}: {error.Message})";
        }
    }

    /// <summary>Null if no reply comes before the next try is due.</summary>
    /// <param name="callers">Gains the senders of other datagrams. A member's call cannot be read without the key, so each of them is asked.</param>
    private static async Task<(ClusterSecret Key, IPEndPoint Source)?> ReplyAsync(
        Socket socket, SideChannel channel, Asking asking, HashSet<IPEndPoint> callers, CancellationToken cancellation)
    {
        using CancellationTokenSource due = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        due.CancelAfter(s_retry);
        byte[] buffer = new byte[ReplyBytesMax];
        try
        {
            while (true)
            {
                SocketReceiveFromResult received = await socket.ReceiveFromAsync(buffer, socket.LocalEndPoint!, due.Token);
                if (channel.Open(buffer.AsSpan(0, received.ReceivedBytes)) is { } plain
                    && InvitationExchange.ReadReply(plain, asking.Own, asking.Channel, asking.Fresh) is { } reply)
                {
                    return (reply.Key ?? throw asking.Refusal(reply.Verdict), (IPEndPoint)received.RemoteEndPoint);
                }

                if (callers.Count < CallersMax)
                {
                    callers.Add((IPEndPoint)received.RemoteEndPoint);
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private static ControlException Refusal(Invitation invitation, InvitationState verdict)
    {
        string reason = verdict switch
        {
            InvitationState.UsedUp => "is used up",
            InvitationState.Expired => "has expired",
            _ => "was revoked, by itself or by a key rotation",
        };
        return ControlException.Forbidden($"invitation {invitation.Id} {reason}: run 'meshnet token create' on a member for a new one");
    }

    private sealed record Asking(ClusterId Mesh, ClusterSecret Channel, KeyPair Own, Func<InvitationState, ControlException> Refusal)
    {
        /// <summary>An ephemeral pair for forward secrecy; null if <see cref="Own"/> is ephemeral itself.</summary>
        public KeyPair? Fresh { get; init; }
    }
}
