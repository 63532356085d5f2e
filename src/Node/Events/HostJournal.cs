using System.Text.Json;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Events;

/// <summary>A read cursor on another host's journal.</summary>
/// <param name="age">The start as a duration in <see cref="EventStart"/>'s format, which is immune to clock skew between hosts.</param>
/// <param name="now">Timestamps the events about the journal itself.</param>
internal sealed class HostJournal(IMeshHosts hosts, Member host, Func<string> age, Func<DateTime> now)
{
    /// <summary>Per request. A host that takes longer is asked again.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private ulong? _last;
    private bool _isSilent;

    /// <summary>The new events. Adds one event when the host stops responding, and another once it has caught up.</summary>
    public async Task<ImmutableArray<EventRow>> NextAsync(CancellationToken cancellation)
    {
        string start = _last is { } last ? string.Create(CultureInfo.InvariantCulture, $"after={last}") : $"since={age()}";
        HostResult result = await AskAsync(HostQuestion.Get($"/meshnet/events?{start}"), cancellation).ConfigureAwait(false);
        bool wasSilent = _isSilent;
        _isSilent = result.Answer is not { Status: (int)HttpStatusCode.OK };
        if (_isSilent)
        {
            string reason = result.Error ?? JsonSerializer.Deserialize(result.Answer!.Body.Span, ModelJson.Default.Failure)!.Error;
            return wasSilent ? [] : [About(EventKind.EventsMissing, $"events of {host.Name} are missing until it responds: {reason}")];
        }

        EventRow[] events = JsonSerializer.Deserialize(result.Answer!.Body.Span, ModelJson.Default.EventRowArray)!;
        _last = events.Length > 0 ? events[^1].Number : _last;
        return
        [
            // The host's name in the mesh may differ from its own hostname.
            .. events.Select(row => row with { Host = host.Name }),
            .. wasSilent ? [About(EventKind.EventsComplete, $"events of {host.Name} are complete again")] : ImmutableArray<EventRow>.Empty,
        ];
    }

    private async Task<HostResult> AskAsync(HostQuestion question, CancellationToken cancellation)
    {
        try
        {
            return await hosts.AskAsync(host.Id.ToString(), question, Timeout, cancellation).ConfigureAwait(false);
        }
        catch (ControlException gone) when (gone.Status == (int)HttpStatusCode.NotFound)
        {
            // The host has left the mesh since the member list was read.
            return new(host, null, gone.Message);
        }
    }

    private EventRow About(EventKind kind, string text) => new(0, now(), host.Name, EventJson.NameOf(kind), host.Name, text);
}
