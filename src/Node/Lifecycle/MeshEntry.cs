using System.Security.Cryptography;
using Akka.Event;
using MeshNet.Actors.Identity;
using MeshNet.Node.ActorRuntime;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Transport;
using MeshNet.Node.Underlay;
using MeshNet.Protocol.Random;

namespace MeshNet.Node.Lifecycle;

/// <summary>How this host comes to be in a mesh: it founds one, or joins one. What fails on the way, or is interrupted, leaves nothing behind.</summary>
internal sealed class MeshEntry(DaemonContext context, MeshPresence place)
{
    private readonly ILoggingAdapter _log = context.System.Log;

    private volatile bool _isEntering;

    /// <summary>An init or join has begun and has not ended.</summary>
    public bool IsEntering => _isEntering;

    private DaemonTimes Times => context.Times;

    public async Task FoundAsync(string advertise, CancellationToken interrupted)
    {
        RefuseInside();
        UnderlayLink underlay = context.Adapters.FindUnderlay(advertise, contact: null);
        await BecomeAsync(NewToken(), advertise, underlay, founds: true, () => SettleAsync(interrupted), interrupted).ConfigureAwait(false);
    }

    /// <returns>Which node this host was in the mesh that had removed it; empty if it was none.</returns>
    public async Task<string> JoinAsync(JoinCommand command, CancellationToken interrupted)
    {
        JoinToken token = ParseToken(command.Token);
        IPEndPoint contact = ParseContact(command.Address);
        UnderlayLink underlay = context.Adapters.FindUnderlay(command.Advertise, contact.Address);
        string former = await ForgetIfRemovedAsync(interrupted).ConfigureAwait(false);
        RefuseInside();
        await BecomeAsync(token, command.Advertise, underlay, founds: false, () => MeetAsync(contact, interrupted), interrupted)
            .ConfigureAwait(false);
        return former;
    }

    private void RefuseInside()
    {
        if (place.Inside is { Identity.Node: { } node })
        {
            throw ControlException.Conflict($"this host is already node {node.Name} of mesh {node.Cluster}: to take it out, run 'meshnet leave'");
        }
    }

    /// <summary>A host that was removed joins as a new one. It may assert its former self off: nobody knows better (R22).</summary>
    private async Task<string> ForgetIfRemovedAsync(CancellationToken cancellation)
    {
        if (place.Inside is not { } mesh || !(await place.GossipAsync(cancellation).ConfigureAwait(false)).Removed)
        {
            return "";
        }

        await place.ForgetAsync().ConfigureAwait(false);
        return mesh.Identity.Node.Id.ToString();
    }

    /// <summary>Takes on an identity in a cluster and enters it.</summary>
    /// <param name="meet">What has to succeed after the start of the actors, and settles this host in its mesh.</param>
    private async Task BecomeAsync(
        JoinToken token, string advertise, UnderlayLink underlay, bool founds, Func<Task> meet, CancellationToken interrupted)
    {
        _isEntering = true;
        try
        {
            if (place.Rows.IsErasable)
            {
                // The attempt before this one ended while the disk refused writes.
                place.Erase();
            }

            place.Rows.Begin(advertise, founds, underlay.Last);
            NodeId id = new(new CryptoRandom().NextUInt128());
            context.Identities.Create(new NodeIdentity(id, System.Net.Dns.GetHostName(), token.Cluster, token.Secret, context.Machine.Fingerprint));
            await place.EnterAsync(interrupted).ConfigureAwait(false);
            await meet().ConfigureAwait(false);
        }
        catch (Exception error)
        {
            _log.Info("the init or join was undone: {0}", error.Message);
            await place.UndoAsync().ConfigureAwait(false);
            if (error is PortException)
            {
                throw ControlException.Conflict(error.Message);
            }

            if (error is IOException)
            {
                throw ControlException.Unavailable($"this host could not be made ready for a mesh: {error.Message}", error);
            }

            throw;
        }
        finally
        {
            _isEntering = false;
        }
    }

    /// <summary>Founds a mesh: its state is there as soon as the actors answer.</summary>
    private async Task SettleAsync(CancellationToken interrupted)
    {
        await place.GossipAsync(interrupted).ConfigureAwait(false);
        place.Rows.Settle();
    }

    /// <summary>Finds the mesh by a member, and waits for its state. From the first question on, the others may know this host.</summary>
    private async Task MeetAsync(IPEndPoint contact, CancellationToken interrupted)
    {
        try
        {
            MembershipEvent outcome = await place.AskMembershipAsync(new JoinCluster(contact), interrupted).ConfigureAwait(false);
            if (outcome is MembershipEvent.JoinFailed failed)
            {
                throw ControlException.Conflict(failed.Reason);
            }

            await WaitUntilSyncedAsync(interrupted).ConfigureAwait(false);
            place.Rows.Settle();
        }
        catch (Exception error)
        {
            string rest = await TakeBackAsync().ConfigureAwait(false);
            if (rest.Length > 0)
            {
                string undone = error is OperationCanceledException ? "the join was interrupted, so it was undone" : error.Message;
                throw new ControlException((error as ControlException)?.Status ?? 503, undone + rest, error);
            }

            throw;
        }
    }

    private async Task WaitUntilSyncedAsync(CancellationToken interrupted)
    {
        using CancellationTokenSource limit = new(Times.Sync);
        while (await place.GossipAsync(interrupted).ConfigureAwait(false) is not { Synced: true, IsJoining: false })
        {
            if (limit.IsCancellationRequested)
            {
                throw ControlException.Late(
                    $"the mesh's state did not arrive within {Times.Sync.TotalSeconds:0} s, so the join was undone: run 'meshnet doctor' on both hosts to see "
                    + "which paths between them are blocked, then join again");
            }

            await Task.Delay(20, interrupted).ConfigureAwait(false);
        }
    }

    /// <summary>Leaves the mesh that this host has tried to join, in little time: the others may know it, even if no answer came.</summary>
    /// <returns>What the operator has to do when no other has confirmed it; else empty.</returns>
    private async Task<string> TakeBackAsync()
    {
        RunningMesh mesh = place.Mesh();
        try
        {
            await mesh.Parts.Actors.Mesh.AskAsync<Acknowledged>(
                "the mesh's state", LeaveMesh.Instance, Times.TakeBack, CancellationToken.None).ConfigureAwait(false);
            await mesh.Parts.Membership.AskAsync<MembershipEvent>(
                "the membership", LeaveCluster.Instance, Times.TakeBack, CancellationToken.None).ConfigureAwait(false);
            return "";
        }
        catch (ControlException unconfirmed)
        {
            string rest = $"the other hosts may still list this one: run 'meshnet node rm {mesh.Identity.Node.Id}' on one of them";
            _log.Warning("a join could not be undone ({0}): {1}", unconfirmed.Message, rest);
            return $"; {rest}";
        }
    }

    private static JoinToken NewToken() => new(
        new ClusterId(new CryptoRandom().NextUInt128()),
        new ClusterSecret(RandomNumberGenerator.GetBytes(ClusterSecret.Length)));

    private static JoinToken ParseToken(string text)
    {
        try
        {
            return JoinToken.Parse(text);
        }
        catch (FormatException error)
        {
            throw ControlException.BadRequest(error.Message);
        }
    }

    private IPEndPoint ParseContact(string text)
    {
        if (!IPEndPoint.TryParse(text, out IPEndPoint? contact))
        {
            throw ControlException.BadRequest($"'{text}' is not an IP address: give the address of a member, with or without a port");
        }

        return contact.Port == 0 ? new IPEndPoint(contact.Address, context.Settings.GossipPort) : contact;
    }
}
