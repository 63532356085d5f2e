namespace MeshNet.Protocol.Keys;

/// <summary>Prints, revokes and lists the tokens that only admit. Each is a record in one host's log, so it dies with that host's removal and survives all others.</summary>
internal sealed class TokenService(MeshContext context, KeyService keys, KeyPair own)
{
    /// <limit of="Hosts" beyond="refused">Tokens revoked on one host between two key rotations</limit>
    private const int RevokedMax = 256;

    private Admissions Admissions => context.Admissions;

    public void Request(long request, ITokenRequest asked)
    {
        if (asked is UpgradeTokens)
        {
            Upgrade(request);
            return;
        }

        if (!Admissions.IsOn || context.Journal.Value(RecordKey.Node) is null)
        {
            string reason = Admissions.IsOn
                ? "this host is still joining the mesh: wait until 'meshnet status' shows it as ready"
                : "this mesh's token is its key, which 'meshnet key rotate' replaces: to get tokens that only admit, run 'meshnet token upgrade'";
            context.Outbox.Refuse(request, reason, RefusalCode.NotReady);
            return;
        }

        context.Outbox.Reply(request, asked switch
        {
            GetOwnToken => new JoinSecret(OwnToken().Secret),
            RevokeToken token => Revoke([token.Id]),
            NoteAdmission admission => Note(admission),
            UseSecretFile file => Use(file),
            _ => Put(Admissions.Own with { AcceptedEpoch = context.Epochs.Number }),
        });
    }

    public AdmissionReport? Report() => !Admissions.IsOn ? null : new(
        [
            .. Admissions.Valid(keys.Generation).Where(token => token.IsShared || !keys.IsTokenSuspended(token.Owner)).Select(token =>
                token.IsShared ? new TokenReport(token.Key, CredentialKind.Secret, "") : new(token.Key, CredentialKind.Token, context.Table.NameOf(token.Owner))),
        ],
        Admissions.Records.Where(pair => pair.Value.AdmittedWith is not null && context.Table.Nodes.ContainsKey(pair.Key))
            .ToImmutableSortedDictionary(pair => pair.Key, pair => Describe(pair.Value.AdmittedWith!)),
        Admissions.Own.InFile);

    /// <summary>The valid tokens that are in the secret file of a removed host.</summary>
    public IEnumerable<Problem> Problems() =>
        from token in Admissions.Valid(keys.Generation)
        let accepted = Admissions.Records.Values.Max(record => record.AcceptedEpoch)
        let hosts = context.Epochs.Removals.Values
            .Where(removal => removal.Epoch > accepted && !WasReimaged(removal) && Admissions.Of(removal.Node)?.InFile == token.Key.Id)
            .Select(removal => removal.Name)
            .Concat(Admissions.AwaitingRemoval.Where(host => Admissions.Of(host)?.InFile == token.Key.Id).Select(context.Table.NameOf)).ToArray()
        where hosts.Length > 0
        select KeyProblems.RemovedHasSecret.Raise(token.Key.Id, Printable.List(hosts));

    /// <summary>
    /// Locks out hosts that have left, whose owner may have kept the key and the token. They are no members and own
    /// nothing, so this needs no epoch.
    /// </summary>
    /// <returns>Null if it is done.</returns>
    public Refused? LockOutDeparted(IReadOnlyCollection<NodeId> hosts)
    {
        if (keys.ReasonNotToRotate() is { } reason)
        {
            return new(reason, RefusalCode.NotReady);
        }

        if (Revoke([.. hosts.Select(host => Admissions.Of(host)?.Own?.Id).OfType<string>()]) is Refused refused)
        {
            return refused;
        }

        keys.Rotate(RotationReason.RemovedHostHasKey(Printable.List([.. hosts.Select(context.Table.NameOf)])));
        return null;
    }

    /// <summary>A re-imaged host keeps its name, and removes its former identity itself. That disk is wiped.</summary>
    private bool WasReimaged(Removal removal) =>
        removal.By == removal.Name && Admissions.Records.Values.Any(record => record.Replaced.Contains(removal.Node));

    private HostAdmission Describe(Credential credential) => new(credential, credential.Kind == CredentialKind.Secret ? "" : context.Table.NameOf(credential.Issuer));

    private void Upgrade(long request)
    {
        if (Admissions.IsOn)
        {
            context.Outbox.Reply(request, keys.Report());
        }
        else if (keys.ReasonNotToRotate() is { } reason)
        {
            context.Outbox.Refuse(request, reason, RefusalCode.NotReady);
        }
        else
        {
            keys.UpgradeTokens(RotationReason.TokenUpgrade);
            context.Outbox.Reply(request, keys.Report());
        }
    }

    private AdmissionToken OwnToken()
    {
        AdmissionRecord record = Admissions.Own;
        if (record.Own is { } published && Find(published.Id) is not null)
        {
            return AdmissionToken.OfHost(own.Private, record.Serial);
        }

        AdmissionToken token = AdmissionToken.OfHost(own.Private, record.Serial + 1);
        Admissions.Put(record with { Serial = record.Serial + 1, Own = KeyOf(token) });
        return token;
    }

    private object Revoke(string[] ids)
    {
        uint generation = keys.Generation;
        IEnumerable<Revocation> fresh = ids.Intersect(Admissions.Offered(generation)).Except(Admissions.Revoked())
            .Select(id => new Revocation(id, generation, [.. Admissions.AdmittedWith(id)]));
        ImmutableArray<Revocation> revocations =
            [.. Admissions.Own.Revocations.Where(earlier => earlier.Generation == generation), .. fresh];
        if (revocations.Length > RevokedMax)
        {
            return new Refused($"this host has revoked {RevokedMax} tokens, which is the limit: 'meshnet key rotate' revokes all at once", RefusalCode.LimitReached);
        }

        // A mesh that was founded with a shared secret has it as its first key.
        if (ids.Contains(AdmissionToken.OfShared(keys.Secret).Id))
        {
            if (keys.ReasonNotToRotate() is { } reason)
            {
                return new Refused(reason, RefusalCode.NotReady);
            }

            keys.Rotate(RotationReason.SecretRevoked);
        }

        // Restrictions adds the ids to this host's Revoked in the same commit, as it does on every other host.
        return Put(Admissions.Own with { Revocations = revocations });
    }

    private Acknowledged Note(NoteAdmission admission)
    {
        Credential? credential = admission.Issuer is { } issuer
            ? new(CredentialKind.Invitation, admission.Id, issuer, keys.Generation)
            : Admissions.Tokens.Where(token => token.Key.Id == admission.Id).Select(token => new Credential(
                token.IsShared ? CredentialKind.Secret : CredentialKind.Token, admission.Id, token.IsShared ? default : token.Owner, token.Key.Generation)).FirstOrDefault();
        return Put(Admissions.Own with { AdmittedWith = credential });
    }

    /// <summary>Every host that has the shared secret repeats it, so that it outlives each of them. Having the file does not make a revoked one valid again.</summary>
    private object Use(UseSecretFile file)
    {
        string id = file.Token.Id;
        if (file.Replaces)
        {
            if (Admissions.Records.Any(pair => pair.Value.InFile == id && Admissions.IsOut(pair.Key))
                || (Admissions.Tokens.Any(token => token.Key.Id == id) && Find(id) is null))
            {
                return new Refused(
                    "the secret file here still holds a secret that was revoked or that a removed host had: write the output of 'meshnet token generate' into it first",
                    RefusalCode.BadArgument);
            }

            if (Revoke([.. Admissions.Records.Values.Select(record => record.InFile).Where(other => other != id).Distinct()]) is Refused refused)
            {
                return refused;
            }
        }

        bool isNew = file.Replaces || (keys.IsSettled && file.Token == AdmissionToken.OfShared(keys.Secret));
        TokenKey? shared = !file.IsShared ? null : Find(id) ?? (isNew ? KeyOf(file.Token) : null);
        return Put(Admissions.Own with { InFile = id, Shared = shared ?? Admissions.Own.Shared });
    }

    private TokenKey? Find(string id) => Admissions.Valid(keys.Generation).Select(token => token.Key).FirstOrDefault(key => key.Id == id);

    private TokenKey KeyOf(AdmissionToken token) => new(token.Channel, KeyPair.Of(token).Public, keys.Generation);

    private Acknowledged Put(AdmissionRecord record)
    {
        Admissions.Put(record);
        return Acknowledged.Instance;
    }
}
