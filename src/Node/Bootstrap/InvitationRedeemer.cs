using MeshNet.Node.Api;
using MeshNet.Node.Daemon;
using MeshNet.Protocol.Bootstrap;
using MeshNet.Protocol.Keys;

namespace MeshNet.Node.Bootstrap;

/// <summary>Exchanges an invitation for the mesh's token. Not thread-safe.</summary>
internal sealed class InvitationRedeemer
{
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
        KeyPair own = _ephemeral ??= KeyPair.Make(new CryptoRandom());
        using SideChannel channel = new(invitation.Cluster, invitation.Secret);
        IPEndPoint[] all = [.. others.Where(other => other.AddressFamily == invitation.Issuer.AddressFamily).Prepend(invitation.Issuer).Distinct()];
        string cause = "";
        try
        {
            using Socket socket = new(invitation.Issuer.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, 0));
            for (int tries = 0; tries < Tries; tries++)
            {
                foreach (IPEndPoint to in all.Take(tries < 2 ? 1 : all.Length))
                {
                    cause = Send(socket, to, channel.Seal(InvitationExchange.Request(own.Public))) ?? cause;
                }

                if (await ReplyAsync(socket, channel, invitation, own, cancellation).ConfigureAwait(false) is { } reply)
                {
                    // A host with several addresses may answer from one that it does not advertise.
                    return (new(invitation.Cluster, reply.Key), all.Contains(reply.Source) ? reply.Source : invitation.Issuer);
                }
            }
        }
        catch (SocketException error)
        {
            cause = $" ({error.Message})";
        }

        throw ControlException.Conflict(
            $"no answer from {invitation.Issuer}{cause}, which issued invitation {invitation.Id} and alone can accept it: check that it is in its mesh and that UDP port "
            + $"{invitation.Issuer.Port} is open, or run 'meshnet token create' on another member",
            RefusalCode.HostUnreachable);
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
    private static async Task<(ClusterSecret Key, IPEndPoint Source)?> ReplyAsync(
        Socket socket, SideChannel channel, Invitation invitation, KeyPair own, CancellationToken cancellation)
    {
        using CancellationTokenSource due = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        due.CancelAfter(s_retry);
        byte[] buffer = new byte[ReplyBytesMax];
        try
        {
            while (true)
            {
                SocketReceiveFromResult received = await socket.ReceiveFromAsync(buffer, invitation.Issuer, due.Token).ConfigureAwait(false);
                if (channel.Open(buffer.AsSpan(0, received.ReceivedBytes)) is { } plain && InvitationExchange.ReadReply(plain, own, invitation.Secret) is { } reply)
                {
                    return (reply.Key ?? throw Refusal(invitation, reply.Verdict), (IPEndPoint)received.RemoteEndPoint);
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
}
