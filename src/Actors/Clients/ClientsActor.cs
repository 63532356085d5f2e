using MeshNet.Actors.Expose;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Clients;

/// <summary>Reconciles the access of this host's WireGuard clients, and removes those that have expired. Their veths are the driver's, like those of containers.</summary>
public sealed class ClientsActor : Reconciler<ClientsActor.Desired>
{
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private readonly IClientKernel _kernel;
    private readonly IActorRef _mesh;
    private readonly ClientPlanner _planner = new(Context.System);
    private readonly List<Wait> _waiting = [];
    private Problem[] _unlinked = [];

    public ClientsActor(IClientKernel kernel, IActorRef mesh)
        : base(new("clients", s_interval), mesh)
    {
        (_kernel, _mesh) = (kernel, mesh);
        Receive<HostLinksChanged>(_ => OnLinksChanged());
        Receive<GetClientsStatus>(_ => Sender.Tell(Status(client: "")));
        Receive<AwaitClients>(request =>
        {
            // Behind the view in the mailbox, so that the answer is never about an older one.
            Self.Tell(request.View);
            Self.Tell(new Wait(Sender, request.Client));
        });
        Receive<Wait>(wait =>
        {
            _waiting.Add(wait);
            Reconcile(Pass.Change);
            Timers.StartSingleTimer(wait, new Timeout(wait), s_answerTimeout);
        });
        Receive<Timeout>(late => Answer(late.Wait));

        // An expired client has no access already, and the next pass revokes it again.
        Receive<Acknowledged>(_ => Log.Debug("removed an expired client"));
        Receive<Refused>(refused => Log.Warning("an expired client cannot be removed yet: {0}", refused.Reason));
    }

    protected override string Title => "WireGuard clients";

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<HostLinksChanged>(Self);
        base.PreStart();
    }

    protected override Desired? Desire()
    {
        _planner.Follow(View!);
        _unlinked = [];
        if (_planner.Clients.IsEmpty)
        {
            return null;
        }

        ClientView[] clients = RevokeExpired();
        IReadOnlyDictionary<string, int> links = ImmutableDictionary<string, int>.Empty;
        KernelResult read = new();
        if (!read.Try(KernelObject.Link, OverlayLinks.ClientPrefix, () => links = _kernel.ListLinks()) && Applied is not null)
        {
            Record(read);
            return Applied;
        }

        _unlinked =
        [
            .. from client in clients
               from own in client.Endpoints
               where !links.ContainsKey(OverlayLinks.NameOf(own.Endpoint.Id, OverlayLinks.ClientPrefix))
               select ClientProblems.Unreachable.Raise(client.Name, (client: client.Name, network: own.Network.Record.Name)),
        ];
        (ClientsPlan plan, SortedDictionary<byte, NameTable> names) = _planner.Plan(clients, links);
        _kernel.Publish(names);
        return new(plan, [.. names.Values.SelectMany(table => table.VirtualIps).DistinctBy(address => address.Address)]);
    }

    protected override bool IsSame(Desired applied, Desired desired) =>
        applied.Plan.Equals(desired.Plan) && applied.VirtualIps.Length == desired.VirtualIps.Length
        && applied.VirtualIps.Zip(desired.VirtualIps).All(pair => pair.First.Address == pair.Second.Address && pair.First.Containers.SequenceEqual(pair.Second.Containers));

    protected override KernelResult Apply(Desired desired) => _kernel.Reconcile(desired.Plan, desired.VirtualIps);

    protected override KernelResult? Change(Desired applied, Desired desired) => applied.Plan.Equals(desired.Plan) ? _kernel.Balance(desired.VirtualIps) : null;

    protected override KernelResult Remove() => _kernel.Remove();

    protected override IEnumerable<Problem> Problems() => _unlinked;

    protected override void OnSettled()
    {
        foreach (Wait done in _waiting.Where(wait => !ErrorsOf(wait.Client).Any()).ToArray())
        {
            Answer(done);
        }
    }

    /// <summary>The driver may have followed an older view, and made the namespace again after the last client was removed.</summary>
    private void OnLinksChanged()
    {
        Reconcile(Pass.Change);
        if (IsReady && Applied is null)
        {
            Record(Remove(), isComplete: true);
        }
    }

    /// <returns>The clients that have not expired.</returns>
    private ClientView[] RevokeExpired()
    {
        DateTimeOffset now = Context.System.Scheduler.Now;
        ILookup<bool, ClientView> byExpired = _planner.Clients.ToLookup(client => client.Record.Expires <= now);
        foreach (ClientView expired in byExpired[true])
        {
            _mesh.Tell(expired.Revocation);
        }

        // A later expiry is looked at again by a periodic pass, which also follows a stepped clock.
        if (byExpired[false].Min(client => client.Record.Expires) - now is { } left && left <= s_interval)
        {
            Timers.StartSingleTimer(nameof(RevokeExpired), Pass.Change, left);
        }

        return [.. byExpired[false]];
    }

    private IEnumerable<string> ErrorsOf(string client) =>
        Faults.Select(fault => fault.Message).Concat(_unlinked.Where(problem => problem.Subject == client).Select(problem => problem.Message));

    private ClientsStatus Status(string client)
    {
        Dictionary<WireGuardKey, ClientTraffic> traffic = [];
        KernelResult read = new();
        read.Try(KernelObject.Link, Title, () => traffic = _planner.Clients.IsEmpty ? [] : _kernel.ReadTraffic().ToDictionary(peer => peer.Key));
        return new(
            _kernel.Key,
            _planner.Clients.Where(own => traffic.ContainsKey(own.Record.Key)).ToImmutableSortedDictionary(own => own.Name, own => traffic[own.Record.Key], StringComparer.Ordinal),
            [.. ErrorsOf(client).Union(read.Faults.Select(fault => fault.Message))]);
    }

    private void Answer(Wait wait)
    {
        wait.Asker.Tell(Status(wait.Client));
        _waiting.Remove(wait);
        Timers.Cancel(wait);
    }

    public sealed record Desired(ClientsPlan Plan, ImmutableArray<VirtualIp> VirtualIps);

    private sealed record Wait(IActorRef Asker, string Client);

    private sealed record Timeout(Wait Wait);
}
