using System.Text.Json;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Events;

/// <summary>Another host's journal, as far as it has been read from here.</summary>
/// <param name="age">How long ago the reading began, as <see cref="EventStart"/> reads it: hosts' clocks differ, spans of time do not.</param>
/// <param name="now">The time of day, for what is said about the journal itself.</param>
internal sealed class HostJournal(IMeshHosts hosts, Member host, Func<string> age, Func<DateTime> now)
{
    /// <summary>For one answer. A host that needs longer is asked again.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private ulong? _last;
    private bool _isSilent;

    /// <summary>What is new in it. That a host does not answer is an event, once, and that it does again with all that it had to tell is another.</summary>
    public async Task<ImmutableArray<EventRow>> NextAsync(CancellationToken cancellation)
    {
        string start = _last is { } last ? string.Create(CultureInfo.InvariantCulture, $"after={last}") : $"since={age()}";
        HostResult result = await AskAsync(HostQuestion.Get($"/meshnet/events?{start}"), cancellation).ConfigureAwait(false);
        bool wasSilent = _isSilent;
        _isSilent = result.Answer is not { Status: (int)HttpStatusCode.OK };
        if (_isSilent)
        {
            string reason = result.Error ?? JsonSerializer.Deserialize(result.Answer!.Body.Span, ModelJson.Default.Failure)!.Error;
            return wasSilent ? [] : [About(EventKind.EventsMissing, $"events of {host.Name} are missing until it answers: {reason}")];
        }

        EventRow[] events = JsonSerializer.Deserialize(result.Answer!.Body.Span, ModelJson.Default.EventRowArray)!;
        _last = events.Length > 0 ? events[^1].Number : _last;
        return
        [
            // The mesh may call it otherwise than it calls itself.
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
            // It has left the mesh since the members were looked at.
            return new(host, null, gone.Message);
        }
    }

    private EventRow About(EventKind kind, string text) => new(0, now(), host.Name, EventJson.NameOf(kind), host.Name, text);
}
