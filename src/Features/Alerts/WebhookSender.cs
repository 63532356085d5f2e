using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Health;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Protocol.Alerts;

namespace MeshNet.Features.Alerts;

/// <summary>
/// While this host is the webhook's sender, polls the problems of all hosts and posts their changes. It is a task of
/// its own, so a slow endpoint delays nothing else.
/// </summary>
public sealed class WebhookSender : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private readonly IMeshControl _control;
    private readonly ActorSystem _system;
    private readonly Webhook? _webhook;
    private readonly ProblemReporter _problems;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _polling;
    private readonly PostSchedule _schedule = new();
    private readonly DaemonStarts _starts = new();
    private AlertLog _log = new();

    /// <param name="url">Null only withdraws what an earlier start has announced.</param>
    public WebhookSender(IMeshControl control, ActorSystem system, Uri? url)
    {
        _control = control;
        _system = system;
        _webhook = url is null ? null : new(url);
        _problems = new(system);
        _polling = Task.Run(RunAsync);
    }

    private TimeSpan Now => _system.Scheduler.MonotonicClock;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _polling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    /// <summary>A post is read elsewhere, and one line may stand for several hosts, so it names each host.</summary>
    private static IEnumerable<Alert> AlertsOf(string host, StatusReport status) =>
        from one in status.ProblemDetails
        let text = $"{one}".Replace("this host", host, StringComparison.OrdinalIgnoreCase)
        select new Alert($"{one.Code} {one.Subject}".Trim(), host, text);

    private async Task RunAsync()
    {
        using PeriodicTimer timer = new(s_interval);
        do
        {
            try
            {
                await PollAsync();
                if (_webhook is null)
                {
                    return;
                }
            }
            catch (ControlException refused)
            {
                // This host is in no mesh, or its status says what is stuck.
                _system.Log.Debug("the webhook's poll is left out: {0}", refused.Message);
            }
            catch (Exception failure) when (!_stop.IsCancellationRequested)
            {
                _system.Log.Error(failure, "the webhook's poll failed, and will be repeated");
            }
        }
        while (await timer.WaitForNextTickAsync(_stop.Token));
    }

    private async Task PollAsync()
    {
        MeshView view = await _control.ViewAsync(_stop.Token);
        if (_webhook is not null)
        {
            MembershipView members = await _control.MembersAsync(_stop.Token);
            PostedAlerts newest = _webhook.Hosts.Posted(view).MaxBy(one => (one.Version, one.Reporters.Length))!;
            _starts.Follow(members, hasOpenAlerts: !newest.Open.IsEmpty, Now);
            if (_webhook.Hosts.Sender(view, members) == view.Self)
            {
                _log.Adopt(newest, Now);
                await PostChangesAsync(_webhook, view, members);
            }
            else
            {
                _log = new();
            }
        }

        Problem[] failing = _schedule.FailureAt(Now) is { } failure
            ? [AlertProblems.WebhookFailing.Raise("", failure.Reason)]
            : [];
        _problems.Report(failing);
        await AnnounceAsync(view, WebhookHosts.Attribute, _webhook?.Hosts.Describe(_schedule.HandsOver(Now)) ?? "");
        if (_log.Posted is { Version: > 0 } posted)
        {
            await AnnounceAsync(view, WebhookHosts.PostedAttribute, $"{posted}");
            await AnnounceAsync(view, WebhookHosts.ReportersAttribute, posted.DescribeReporters());
        }
    }

    private async Task PostChangesAsync(Webhook webhook, MeshView view, MembershipView members)
    {
        StatusReport own = await _control.StatusAsync(_stop.Token);
        List<Alert> alerts = [.. AlertsOf(own.Node, own)];
        List<(NodeId Id, string Name)> heard = [(view.Self, own.Node)];
        foreach (HostResult result in await AskOthersAsync(view.Self))
        {
            if (HostAnswers.Read(result, ModelJson.Default.StatusReport).Answer is { } status)
            {
                alerts.AddRange(AlertsOf(result.Host.Name, status));
                heard.Add((result.Host.Id, result.Host.Name));
            }
        }

        HashSet<string> answered = [.. heard.Where(one => _starts.HasSettled(one.Id, Now)).Select(one => one.Name)];
        EpochReport epoch = await _control.AskAsync<EpochReport>(GetEpoch.Instance, _stop.Token);
        AlertEnds ends = new(view, members, answered, epoch.Removals.Select(removal => removal.Name).ToHashSet());
        AlertMessage? message = _log.Poll(ServiceAlerts.AddTo(alerts, view, members), ends, Now);
        if (message is null || !_schedule.IsDue(Now, message.IsNew))
        {
            return;
        }

        PostFailure? failure = await webhook.PostAsync(message.Text, _stop.Token);
        _schedule.Note(failure, Now);
        if (failure is null)
        {
            _log.Confirm(message, Now);
            return;
        }

        _system.Log.Warning("webhook: {0}; not posted: {1}", failure.Reason, message.Text.ReplaceLineEndings(" | "));
        if (failure.MayBeAboutContent)
        {
            _log.Refuse(message);
        }
    }

    private async Task<HostResult[]> AskOthersAsync(NodeId self)
    {
        try
        {
            return await _control.Hosts
                .AskAllAsync(HostQuestion.Get("/meshnet/status"), HostAnswers.Timeout, _stop.Token)
                .Where(result => result.Host.Id != self)
                .ToArrayAsync(_stop.Token);
        }
        catch (ControlException off) when (off.Code == RefusalCode.Unsupported)
        {
            // Without the admin cluster, this host posts what it sees itself.
            return [];
        }
    }

    private async Task AnnounceAsync(MeshView view, string attribute, string value)
    {
        if (view.AttributeOf(view.Self, attribute) != value)
        {
            DescribeAttribute change = new(attribute, value);
            await _control.AskAsync<Acknowledged>(change, _stop.Token);
        }
    }
}
