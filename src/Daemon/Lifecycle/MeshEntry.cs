using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Identity;
using MeshNet.Contracts;
using MeshNet.Daemon.Bootstrap;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Transport;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol.Random;

namespace MeshNet.Daemon.Lifecycle;

/// <summary>Creates or joins a mesh. A failed or interrupted attempt is rolled back completely.</summary>
internal sealed class MeshEntry(DaemonContext context, MeshPresence presence)
{
    /// <summary>A join tries no further contact after this long, so that it ends before the command line's timeout.</summary>
    private static readonly TimeSpan s_furtherContacts = TimeSpan.FromSeconds(45);

    private readonly ILoggingAdapter _log = context.System.Log;
    private readonly InvitationRedeemer _redeemer = new(context.Settings.GossipPort);

    private volatile bool _isEntering;

    /// <summary>What <c>--advertise-external</c> gave to the init or join in progress.</summary>
    private ExternalAddress? _externalFlag;

    /// <summary>An init or join is in progress.</summary>
    public bool IsEntering => _isEntering;

    private DaemonTimes Times => context.Times;

    /// <returns>The <see cref="UnderlayLink.ChoiceNote"/>.</returns>
    public async Task<string> FoundAsync(string advertise, string external, CancellationToken interrupted)
    {
        RefuseInside();
        await UseExternalAsync(external, interrupted).ConfigureAwait(false);
        UnderlayLink underlay = context.Adapters.FindUnderlay(advertise, contact: null);
        ClusterSecret? secret = await BootstrapSecretAsync(interrupted).ConfigureAwait(false);
        await BecomeAsync(NewToken(secret), advertise, underlay, founds: true, () => SettleAsync(interrupted), interrupted).ConfigureAwait(false);
        return underlay.ChoiceNote;
    }

    /// <summary>Founds the mesh that the seeds have agreed on.</summary>
    /// <param name="route">A seed's address, whose route decides which address this host advertises.</param>
    public async Task FoundAsync(ClusterSecret secret, IPAddress? route, CancellationToken interrupted)
    {
        RefuseInside();
        await UseExternalAsync("", interrupted).ConfigureAwait(false);
        await BecomeAsync(NewToken(secret), "", context.Adapters.FindUnderlay("", route), founds: true, () => SettleAsync(interrupted), interrupted).ConfigureAwait(false);
    }

    /// <returns>This host's former id, if it was still stored; else empty. Null if it is a member already.</returns>
    public async Task<string?> JoinAsync(JoinCommand command, CancellationToken interrupted)
    {
        bool needsToken = command.Token.Length > 0 || presence.Inside is null;
        (JoinToken? token, Invitation? invitation) = needsToken ? ParseCredential(command.Token) : default;
        ImmutableArray<SeedName> names = JoinContacts.Parse(command.Address);
        if (presence.Inside is { } mesh && await presence.GossipAsync(interrupted).ConfigureAwait(false) is { IsOut: false } gossip)
        {
            if (gossip.Quarantine is null && (!needsToken || mesh.Identity.Node.Cluster == (token?.Cluster ?? invitation!.Cluster)))
            {
                return null;
            }

            RefuseInside();
        }

        if (!needsToken)
        {
            throw ControlException.BadRequest(
                "this host has left or was removed from its mesh, so it needs a token: "
                + "paste the line that 'meshnet token' prints on a host of the mesh");
        }

        await UseExternalAsync(command.AdvertiseExternal, interrupted).ConfigureAwait(false);
        if (token is not null)
        {
            IPEndPoint[] contacts = await JoinContacts.ChooseAsync(context, names, interrupted).ConfigureAwait(false);
            return AdmissionToken.Find(token.Secret) is { } admission
                ? await JoinAdmittedAsync(token.Cluster, admission, contacts, command.Advertise, interrupted).ConfigureAwait(false)
                : await JoinAnyAsync(token, contacts, command.Advertise, interrupted).ConfigureAwait(false);
        }

        // A wrong --advertise must fail before it costs a use.
        context.Adapters.FindUnderlay(command.Advertise, invitation!.Issuer.Address);
        ResolvedSeeds others = await ResolvedSeeds.OfAsync(names, context.Settings.GossipPort, interrupted).ConfigureAwait(false);
        (JoinToken redeemed, IPEndPoint issuer) = await _redeemer.RedeemAsync(invitation, others.Addresses, interrupted).ConfigureAwait(false);
        string former = await JoinAnyAsync(redeemed, [issuer], command.Advertise, interrupted).ConfigureAwait(false);
        _redeemer.Forget();
        await NoteAdmissionAsync(invitation.Id, [invitation.Issuer, issuer]).ConfigureAwait(false);
        return former;
    }

    /// <summary>A removal may rotate the key between the exchange and the end of the join. The join is then repeated with the new key.</summary>
    private async Task<string> JoinAdmittedAsync(ClusterId mesh, AdmissionToken token, IPEndPoint[] contacts, string advertise, CancellationToken interrupted)
    {
        long began = Stopwatch.GetTimestamp();
        IPEndPoint own = context.Adapters.FindUnderlay(advertise, contacts[0].Address).Address;
        (JoinToken key, IPEndPoint member) = await RedeemAsync().ConfigureAwait(false);
        while (true)
        {
            try
            {
                string former = await JoinAnyAsync(key, [.. contacts.Prepend(member).Distinct()], advertise, interrupted).ConfigureAwait(false);
                await NoteAdmissionAsync(token.Id, []).ConfigureAwait(false);
                return former;
            }
            catch (ControlException failed) when (failed.Code is RefusalCode.JoinFailed or RefusalCode.Timeout && Stopwatch.GetElapsedTime(began) < s_furtherContacts)
            {
                JoinToken tried = key;
                (key, member) = await RedeemAsync().ConfigureAwait(false);
                if (key == tried)
                {
                    throw;
                }
            }
        }

        async Task<(JoinToken, IPEndPoint)> RedeemAsync()
        {
            try
            {
                return await _redeemer.RedeemAsync(mesh, token, contacts, interrupted).ConfigureAwait(false);
            }
            catch (ControlException silent) when (silent.Code == RefusalCode.HostUnreachable)
            {
                SocketError tcp = await context.Adapters.Diagnostics.ConnectAsync(contacts[0], interrupted).ConfigureAwait(false);
                string doubt = tcp != SocketError.Success ? ""
                    : ". If UDP is open, that host runs a version before 0.3.0, or the token is outdated or of another mesh: run 'meshnet token' there for the current one";
                throw ControlException.Conflict($"{silent.Message}. {JoinFailure.Explain(contacts[0], own, tcp)}{doubt}", RefusalCode.JoinFailed);
            }
        }
    }

    private async Task<string> ExplainSilenceAsync(IPEndPoint contact, IPEndPoint own, CancellationToken cancellation) =>
        JoinFailure.Explain(contact, own, await context.Adapters.Diagnostics.ConnectAsync(contact, cancellation).ConfigureAwait(false));

    /// <summary>The join stands even if this fails.</summary>
    /// <param name="issuer">The addresses of an invitation's issuer; none for a token.</param>
    private async Task NoteAdmissionAsync(string id, IPEndPoint[] issuer)
    {
        try
        {
            if ((await presence.AskAsync<KeyReport>(GetKeyReport.Instance, CancellationToken.None).ConfigureAwait(false)).Admission is not null)
            {
                MembershipView members = await presence.MembersAsync(CancellationToken.None).ConfigureAwait(false);
                Member? by = members.Members.Values.FirstOrDefault(member => member.Status == MemberStatus.Alive && member.Id != members.Self && issuer.Contains(member.Address));
                await presence.AskAsync<Acknowledged>(new NoteAdmission(id, by?.Id), CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (ControlException late)
        {
            _log.Warning("the mesh was not told that this host joined with {0}: {1}", id, late.Message);
        }
    }

    private async Task<string> JoinAnyAsync(JoinToken token, IPEndPoint[] contacts, string advertise, CancellationToken interrupted)
    {
        long began = Stopwatch.GetTimestamp();
        string former = "";
        for (int next = 0; ; next++)
        {
            IPEndPoint contact = contacts[next];
            UnderlayLink underlay = context.Adapters.FindUnderlay(advertise, contact.Address);
            former += await ForgetIfOutAsync(interrupted).ConfigureAwait(false);
            RefuseInside();
            try
            {
                await BecomeAsync(token, advertise, underlay, founds: false, () => MeetAsync(contact, interrupted), interrupted).ConfigureAwait(false);
                return former;
            }
            catch (ControlException failed) when (next + 1 < contacts.Length && Stopwatch.GetElapsedTime(began) < s_furtherContacts && !interrupted.IsCancellationRequested)
            {
                _log.Warning("the join through {0} failed, so {1} is tried: {2}", contact, contacts[next + 1], failed.Message);
            }
        }
    }

    private async Task UseExternalAsync(string flag, CancellationToken cancellation)
    {
        ExternalAddress? external = await ExternalAddress.ChooseAsync(flag, context.Settings.AdvertiseExternal, cancellation).ConfigureAwait(false);
        context.Adapters.UseExternal(external?.Address);
        _externalFlag = flag.Length > 0 ? external : null;
    }

    private void RefuseInside()
    {
        if (presence.Inside is { Identity.Node: { } node })
        {
            throw ControlException.Conflict($"this host is already in mesh {node.Cluster} as {node.Name}: to take it out, run 'meshnet leave'", RefusalCode.AlreadyInMesh);
        }
    }

    /// <summary>A host that has left or was removed gets a new id, and may assert that the old one is off (R22).</summary>
    private async Task<string> ForgetIfOutAsync(CancellationToken cancellation)
    {
        if (presence.Inside is not { } mesh || !(await presence.GossipAsync(cancellation).ConfigureAwait(false)).IsOut)
        {
            return "";
        }

        await presence.ForgetAsync().ConfigureAwait(false);
        return mesh.Identity.Node.Id.ToString();
    }

    /// <summary>Creates an identity in a mesh and starts the actors with it.</summary>
    /// <param name="meet">Runs after the actors have started, and commits the init or join.</param>
    private async Task BecomeAsync(
        JoinToken token, string advertise, UnderlayLink underlay, bool founds, Func<Task> meet, CancellationToken interrupted)
    {
        _isEntering = true;
        try
        {
            if (presence.Rows.IsErasable)
            {
                // The previous attempt ended while the store was unwritable.
                presence.Erase();
            }

            // Earlier versions read only an address here.
            presence.Rows.Begin(AddressPattern.Parse(advertise) is null ? advertise : underlay.Own.ToString(), founds, underlay.Last, _externalFlag);
            NodeId id = new(new CryptoRandom().NextUInt128());
            context.Identities.Create(new NodeIdentity(id, System.Net.Dns.GetHostName(), token.Cluster, token.Secret, context.Machine.Fingerprint));
            await presence.EnterAsync(interrupted).ConfigureAwait(false);
            await meet().ConfigureAwait(false);
        }
        catch (Exception error)
        {
            _log.Info("the init or join was undone: {0}", error.Message);
            await presence.UndoAsync().ConfigureAwait(false);
            if (error is PortException)
            {
                throw ControlException.Conflict(error.Message, RefusalCode.InUse);
            }

            if (error is IOException)
            {
                throw ControlException.Unavailable($"this host could not be prepared for a mesh: {error.Message}", error);
            }

            throw;
        }
        finally
        {
            _isEntering = false;
        }
    }

    /// <summary>Commits an init: the mesh's state exists as soon as the actors respond.</summary>
    private async Task SettleAsync(CancellationToken interrupted)
    {
        // A new mesh is private from its start. The answer to the next question comes after this one is handled.
        presence.Mesh().Parts.Mesh.Tell(new DescribeEncryption(EncryptionStage.Required), ActorRefs.NoSender);
        await presence.GossipAsync(interrupted).ConfigureAwait(false);
        presence.Rows.Settle();
    }

    /// <summary>Joins through a member and waits for the mesh's state. From the first request on, other hosts may know this one.</summary>
    private async Task MeetAsync(IPEndPoint contact, CancellationToken interrupted)
    {
        try
        {
            MembershipEvent outcome = await presence.AskMembershipAsync(new JoinCluster(contact), interrupted).ConfigureAwait(false);
            if (outcome is MembershipEvent.JoinFailed failed)
            {
                string why = !failed.IsUnanswered ? "" : ". " + await ExplainSilenceAsync(contact, presence.Mesh().Underlay.Address, interrupted).ConfigureAwait(false);
                throw ControlException.Conflict(failed.Reason + why, RefusalCode.JoinFailed);
            }

            await WaitUntilSyncedAsync(interrupted).ConfigureAwait(false);
            presence.Rows.Settle();
        }
        catch (Exception error)
        {
            string rest = await RollBackAsync().ConfigureAwait(false);
            if (rest.Length > 0)
            {
                string undone = error is OperationCanceledException ? "the join was interrupted, so it was undone" : error.Message;
                throw (error as ControlException)?.With(undone + rest) ?? ControlException.Unavailable(undone + rest, error);
            }

            throw;
        }
    }

    private async Task WaitUntilSyncedAsync(CancellationToken interrupted)
    {
        using CancellationTokenSource limit = new(Times.Sync);
        while (await presence.GossipAsync(interrupted).ConfigureAwait(false) is var gossip and not { Synced: true, IsJoining: false })
        {
            // A new key is made only for hosts whose join is complete, so the rest of the state would arrive unreadable.
            if (gossip.IsLeftOut)
            {
                throw ControlException.Conflict(
                    "the mesh's key was rotated during this join, so the join was undone: run 'meshnet token' on a host of the mesh, and paste what it prints",
                    RefusalCode.JoinFailed);
            }

            if (limit.IsCancellationRequested)
            {
                throw ControlException.Late(
                    $"the mesh's state did not arrive within {Times.Sync.TotalSeconds:0} s, so the join was undone: run 'meshnet doctor' on both hosts to see "
                    + "which paths between them are blocked, then join again");
            }

            await Task.Delay(20, interrupted).ConfigureAwait(false);
        }
    }

    /// <summary>Leaves after a failed join, with a short timeout: other hosts may know this one even if no reply came.</summary>
    /// <returns>What the operator must do if no other host confirmed; otherwise empty.</returns>
    private async Task<string> RollBackAsync()
    {
        RunningMesh mesh = presence.Mesh();
        try
        {
            await mesh.Parts.Mesh.AskAsync<Acknowledged>(
                "the mesh state", LeaveMesh.Instance, Times.TakeBack, CancellationToken.None).ConfigureAwait(false);
            await mesh.Parts.Membership.AskAsync<MembershipEvent>(
                "the membership actor", LeaveCluster.Instance, Times.TakeBack, CancellationToken.None).ConfigureAwait(false);
            return "";
        }
        catch (ControlException unconfirmed)
        {
            string rest = $"the other hosts may still list this one: run 'meshnet node rm {mesh.Identity.Node.Id}' on one of them";
            _log.Warning("a join could not be undone ({0}): {1}", unconfirmed.Message, rest);
            return $"; {rest}";
        }
    }

    /// <summary>With bootstrap settings, an init uses their secret, so that the waiting hosts join it.</summary>
    private async Task<ClusterSecret?> BootstrapSecretAsync(CancellationToken cancellation)
    {
        try
        {
            return context.Settings.Bootstrap is { } bootstrap ? (await SecretFile.ReadAsync(bootstrap, cancellation).ConfigureAwait(false)).Shared : null;
        }
        catch (FormatException unusable)
        {
            throw ControlException.Conflict($"{unusable.Message}; correct it, or remove the bootstrap settings and restart the daemon", RefusalCode.BadArgument);
        }
    }

    /// <summary>The id is always random, and every key derives from it, so two meshes with one secret cannot read each other.</summary>
    private static JoinToken NewToken(ClusterSecret? secret) => new(
        new ClusterId(new CryptoRandom().NextUInt128()),
        secret ?? new ClusterSecret(RandomNumberGenerator.GetBytes(ClusterSecret.Length)));

    private static (JoinToken? Token, Invitation? Invitation) ParseCredential(string text)
    {
        try
        {
            return Invitation.Find(text) is { } invitation ? (null, invitation) : (JoinToken.Parse(text), null);
        }
        catch (FormatException error)
        {
            throw ControlException.BadRequest(error.Message);
        }
    }
}
