namespace MeshNet.Protocol.Networks;

/// <summary>
/// Writes the choices for services. This host repeats the newest of each in its own log, so a choice outlives its
/// author, and the other hosts see who has it.
/// </summary>
internal sealed class ChoiceService(MeshContext context, OwnUses uses)
{
    /// <limit of="Networks" beyond="refused; a service that has had a choice can still get another">
    /// Services that have ever had a choice or were forgotten
    /// </limit>
    private const int ServicesMax = 1024;

    /// <summary>The newest choices when this host last repeated them.</summary>
    private ImmutableSortedDictionary<string, ServiceChoice> _repeated = MeshView.NoChoices;

    /// <summary>The containers whose name a replacement on this host had taken at the last check.</summary>
    private ImmutableSortedSet<EndpointId> _replaced = [];

    private ChoiceTable Choices => context.Table.Choices;

    public void Request(long request, ChooseService asked)
    {
        if (IsFull(asked.Service))
        {
            string reason = $"the mesh has had choices for {ServicesMax} services, which is the limit";
            context.Outbox.Refuse(request, reason, RefusalCode.LimitReached);
            return;
        }

        ServiceChoice choice = Decide(asked);
        context.Acknowledgements.Await(context.Self, context.Replicas.Own.Watermark, context.Now, () =>
        {
            IEnumerable<NodeId> unaware =
                context.Table.Nodes.Keys.Where(host => choice.Supersedes(Choices.Of(host, choice.Service)));
            context.Outbox.Reply(request, new ServiceChosen(choice, [.. unaware]));
        });
    }

    /// <summary>Call it only while this host may write its log.</summary>
    public void Advance()
    {
        if (!ReferenceEquals(_repeated, Choices.Newest))
        {
            _repeated = Choices.Newest;
            foreach (ServiceChoice choice in _repeated.Values)
            {
                Write(choice);
            }
        }

        TakeOverFromFormerId();
        ChooseReplacements();
    }

    private bool IsFull(string service) => Choices.Newest.Count >= ServicesMax && !Choices.Newest.ContainsKey(service);

    private ServiceChoice Decide(ChooseService asked)
    {
        ulong stamp = context.NextLamport();
        ulong forgottenAt = Choices.Newest.GetValueOrDefault(asked.Service)?.ForgottenAt ?? 0;
        ServiceChoice choice = new(asked.Service, stamp, asked.Use)
        {
            Host = asked.Host,
            HostName = asked.Use == ServiceUse.Host ? context.Table.NameOf(asked.Host) : "",
            ForgottenAt = asked.Use == ServiceUse.Undecided ? stamp : forgottenAt,
        };
        Write(choice);
        return choice;
    }

    /// <summary>The record tells the others that this host has forgotten, so both are one commit.</summary>
    private void Write(ServiceChoice choice)
    {
        ServiceChoice? own = context.Journal.Value(choice.LogKey) is { } stored ? ServiceChoice.Decode(stored) : null;
        if (!choice.Supersedes(own))
        {
            return;
        }

        if (choice.ForgottenAt > (own?.ForgottenAt ?? 0))
        {
            uses.Forget(choice.Service);
        }

        context.Journal.Put(choice.LogKey, choice.Encode());
    }

    /// <summary>A restored host has its former id's data, and so the clients that were sent there.</summary>
    private void TakeOverFromFormerId()
    {
        if (context.Former is not { IsClone: false })
        {
            return;
        }

        IEnumerable<NodeId> ended =
            context.FormerIds.All.Where(one => one.IsInPlace || context.Epochs.IsRemoved(one.Id)).Select(one => one.Id);
        foreach (ServiceChoice choice in Choices.InForce.Values.Where(one => ended.Contains(one.Host)))
        {
            Write(choice with { Host = context.Self, Revision = choice.Revision + 1 });
        }
    }

    /// <summary>Only the operator starts a container under the name of one on a dead host, so it is a choice.</summary>
    private void ChooseReplacements()
    {
        ImmutableArray<NetworkView> disputed = context.Table.Disputed;
        if (disputed.IsEmpty)
        {
            return;
        }

        (EndpointView Old, string Service)[] replaced =
        [
            .. from network in disputed
               let endpoints = context.Table.Endpoints(network.Id)
               from old in endpoints.NameLosers.Values
               let service = DataOf(old)
               where old.IsOnDeadHost && service is not null
               where endpoints.Named(old.Name)
                   .Any(one => one.Owner == context.Self && !one.NameLoses && DataOf(one) == service)
               select (old, service),
        ];
        foreach ((EndpointView old, string service) in replaced.Where(one => !_replaced.Contains(one.Old.Id)))
        {
            bool isOpen = !Choices.InForce.TryGetValue(service, out ServiceChoice? made) || made.Host == old.Owner;
            if (isOpen && !IsFull(service))
            {
                Decide(new(service, ServiceUse.Host, context.Self));
            }
        }

        _replaced = [.. replaced.Select(one => one.Old.Id)];

        static string? DataOf(EndpointView endpoint) => endpoint.Record.Labels.Find(ContainerLabels.LocalData);
    }
}
