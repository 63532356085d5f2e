using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Event;
using MeshNet.Actors.Identity;
using MeshNet.Contracts;
using MeshNet.Daemon.Bootstrap;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Transport;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Random;

namespace MeshNet.Daemon.Lifecycle;

/// <summary>Finds the address, the key and the contacts for an <see cref="EntryProcedure"/>.</summary>
internal sealed class MeshEntry(DaemonContext context, MeshPresence presence)
{
    /// <summary>A join tries no further contact after this long, so that it ends before the command line's timeout.</summary>
    private static readonly TimeSpan s_furtherContacts = TimeSpan.FromSeconds(45);

    private readonly ILoggingAdapter _log = context.System.Log;
    private readonly InvitationRedeemer _redeemer = new(context.Settings.GossipPort);

    /// <summary>What <c>--advertise-external</c> gave to the init or join in progress.</summary>
    private ExternalAddress? _externalFlag;

    /// <returns>The <see cref="UnderlayLink.ChoiceNote"/>.</returns>
    public async Task<string> FoundAsync(string advertise, string external, CancellationToken interrupted)
    {
        await RefuseInsideAsync(interrupted);
        await UseExternalAsync(external, interrupted);
        UnderlayLink underlay = context.Adapters.FindUnderlay(advertise, contact: null);
        ClusterSecret? secret = await BootstrapSecretAsync(interrupted);
        await BecomeAsync(NewToken(secret), advertise, underlay, contact: null, interrupted);
        return underlay.ChoiceNote;
    }

    /// <summary>Founds the mesh that the seeds have agreed on.</summary>
    /// <param name="route">A seed's address, whose route decides which address this host advertises.</param>
    public async Task FoundAsync(ClusterSecret secret, IPAddress? route, CancellationToken interrupted)
    {
        await RefuseInsideAsync(interrupted);
        await UseExternalAsync("", interrupted);
        await BecomeAsync(NewToken(secret), "", context.Adapters.FindUnderlay("", route), contact: null, interrupted);
    }

    /// <returns>This host's former id, if it was still stored; else empty. Null if it is a member already.</returns>
    public async Task<string?> JoinAsync(JoinCommand command, CancellationToken interrupted)
    {
        bool needsToken = command.Token.Length > 0 || presence.Inside is null;
        (JoinToken? token, Invitation? invitation) = needsToken ? ParseCredential(command.Token) : default;
        ImmutableArray<SeedName> names = JoinContacts.Parse(command.Address);
        if (presence.Inside is { } mesh && await presence.StandingAsync(interrupted) is { IsOut: false } standing)
        {
            if (!standing.IsRetired && (!needsToken || mesh.Identity.Node.Cluster == (token?.Cluster ?? invitation!.Cluster)))
            {
                return null;
            }

            await RefuseInsideAsync(interrupted);
        }

        if (!needsToken)
        {
            throw ControlException.BadRequest(
                "this host has left or was removed from its mesh, so it needs a token: "
                + "paste the line that 'meshnet token' prints on a host of the mesh");
        }

        await UseExternalAsync(command.AdvertiseExternal, interrupted);
        if (token is not null)
        {
            IPEndPoint[] contacts = await JoinContacts.ChooseAsync(context, names, interrupted);
            return AdmissionToken.Find(token.Secret) is { } admission
                ? await JoinAdmittedAsync(token.Cluster, admission, contacts, command.Advertise, interrupted)
                : await JoinAnyAsync(token, contacts, command.Advertise, interrupted);
        }

        // A wrong --advertise must fail before it costs a use.
        context.Adapters.FindUnderlay(command.Advertise, invitation!.Issuer.Address);
        ResolvedSeeds others = await ResolvedSeeds.OfAsync(names, context.Settings.GossipPort, interrupted);
        (JoinToken redeemed, IPEndPoint issuer) = await _redeemer.RedeemAsync(invitation, others.Addresses, interrupted);
        string former = await JoinAnyAsync(redeemed, [issuer], command.Advertise, interrupted);
        _redeemer.Forget();
        await NoteAdmissionAsync(invitation.Id, [invitation.Issuer, issuer]);
        return former;
    }

    /// <summary>A removal may rotate the key between the exchange and the end of the join. The join is then repeated with the new key.</summary>
    private async Task<string> JoinAdmittedAsync(ClusterId mesh, AdmissionToken token, IPEndPoint[] contacts, string advertise, CancellationToken interrupted)
    {
        long began = Stopwatch.GetTimestamp();
        IPEndPoint own = context.Adapters.FindUnderlay(advertise, contacts[0].Address).Address;
        (JoinToken key, IPEndPoint member) = await RedeemAsync();
        while (true)
        {
            try
            {
                string former = await JoinAnyAsync(key, [.. contacts.Prepend(member).Distinct()], advertise, interrupted);
                await NoteAdmissionAsync(token.Id, []);
                return former;
            }
            catch (ControlException failed) when (failed.Code is RefusalCode.JoinFailed or RefusalCode.Timeout && Stopwatch.GetElapsedTime(began) < s_furtherContacts)
            {
                JoinToken tried = key;
                (key, member) = await RedeemAsync();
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
                return await _redeemer.RedeemAsync(mesh, token, contacts, interrupted);
            }
            catch (ControlException silent) when (silent.Code == RefusalCode.HostUnreachable)
            {
                SocketError tcp = await context.Adapters.Diagnostics.ConnectAsync(contacts[0], interrupted);
                string doubt = tcp != SocketError.Success ? ""
                    : ". If UDP is open, the token is outdated or of another mesh: run 'meshnet token' there for the current one";
                throw ControlException.Conflict($"{silent.Message}. {JoinFailure.Explain(contacts[0], own, tcp)}{doubt}", RefusalCode.JoinFailed);
            }
        }
    }

    /// <summary>The join stands even if this fails.</summary>
    /// <param name="issuer">The addresses of an invitation's issuer; none for a token.</param>
    private async Task NoteAdmissionAsync(string id, IPEndPoint[] issuer)
    {
        try
        {
            if ((await presence.AskAsync<KeyReport>(GetKeyReport.Instance, CancellationToken.None)).Admission is not null)
            {
                MembershipView members = await presence.MembersAsync(CancellationToken.None);
                Member? by = members.Members.Values.FirstOrDefault(member => member.Status == MemberStatus.Alive && member.Id != members.Self && issuer.Contains(member.Address));
                await presence.AskAsync<Acknowledged>(new NoteAdmission(id, by?.Id), CancellationToken.None);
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
            former += await ForgetIfOutAsync(interrupted);
            await RefuseInsideAsync(interrupted);
            try
            {
                await BecomeAsync(token, advertise, underlay, contact, interrupted);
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
        ExternalAddress? external = await ExternalAddress.ChooseAsync(flag, context.Settings.AdvertiseExternal, cancellation);
        context.Adapters.UseExternal(external?.Address);
        _externalFlag = flag.Length > 0 ? external : null;
    }

    private async Task RefuseInsideAsync(CancellationToken cancellation)
    {
        if (presence.Inside is { Identity.Node: { } node })
        {
            string advice = (await presence.StandingAsync(cancellation)).AdviceToExit;
            throw ControlException.Conflict(
                $"this host is already in mesh {node.Cluster} as {node.Name}: {advice}", RefusalCode.AlreadyInMesh);
        }
    }

    /// <summary>A host that has left or was removed gets a new id, and may assert that the old one is off (R22).</summary>
    private async Task<string> ForgetIfOutAsync(CancellationToken cancellation)
    {
        if (presence.Inside is not { } mesh
            || await presence.StandingAsync(cancellation) is not { IsOut: true } standing)
        {
            return "";
        }

        await presence.RunAsync(new ForgetProcedure(presence.Life, standing.Phase), cancellation);
        return mesh.Identity.Node.Id.ToString();
    }

    /// <param name="contact">Null for an init.</param>
    private async Task BecomeAsync(
        JoinToken token, string advertise, UnderlayLink underlay, IPEndPoint? contact, CancellationToken interrupted)
    {
        NodeId id = new(new CryptoRandom().NextUInt128());
        EntryProcedure entry = new(presence.Life, context.Store.Read, context.Times, id, contact);
        ProcedureRunner runner = new(context, presence) { CreateIdentity = Create };
        try
        {
            await runner.RunAsync(entry, interrupted);
        }
        catch (Exception error)
        {
            _log.Info("the init or join failed: {0}", error.Message);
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

        void Create(ImmutableArray<StoreWrite> rows)
        {
            // This row holds an address, never a pattern.
            string address = AddressPattern.Parse(advertise) is null ? advertise : underlay.Own.ToString();
            presence.Rows.Begin(rows, address, underlay.Last, _externalFlag);
            context.Identities.Create(new NodeIdentity(id, System.Net.Dns.GetHostName(), token.Cluster, token.Secret, context.Machine.Fingerprint));
        }
    }

    /// <summary>With bootstrap settings, an init uses their secret, so that the waiting hosts join it.</summary>
    private async Task<ClusterSecret?> BootstrapSecretAsync(CancellationToken cancellation)
    {
        try
        {
            return context.Settings.Bootstrap is { } bootstrap ? (await SecretFile.ReadAsync(bootstrap, cancellation)).Shared : null;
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
