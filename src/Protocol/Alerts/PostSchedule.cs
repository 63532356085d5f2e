namespace MeshNet.Protocol.Alerts;

/// <summary>Why a post was not accepted.</summary>
/// <param name="Status">The HTTP status; 0 if there was no answer.</param>
public sealed record PostFailure(string Reason, int Status = 0, TimeSpan? RetryAfter = null)
{
    /// <summary>The server has objected to the post's content.</summary>
    public bool IsAboutContent => Status is 400 or 413 or 422;

    /// <summary>Some servers and filters use other statuses for that.</summary>
    public bool MayBeAboutContent => Status is >= 400 and <= 500 and not (408 or 429);
}

/// <summary>When a host may post again after a failure. Servers lock out an address that keeps trying.</summary>
public sealed class PostSchedule
{
    /// <limit of="Management" beyond="the post is repeated then">Hours that a webhook's Retry-After is obeyed</limit>
    private const int RetryAfterHoursMax = 24;

    private static readonly BackOff s_backOff = new(TimeSpan.FromSeconds(15), TimeSpan.FromMinutes(5));

    /// <summary>For so long after its pause, a host that has nothing to post still counts as failing.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromMinutes(5);

    private PostFailure? _failure;
    private TimeSpan _notBefore;
    private int _failures;

    /// <param name="isNew">No line of it was refused by itself, so an objection to another does not delay it.</param>
    public bool IsDue(TimeSpan now, bool isNew) =>
        now >= _notBefore || (isNew && _failure is { IsAboutContent: true, RetryAfter: null });

    public PostFailure? FailureAt(TimeSpan now) => now < _notBefore + s_memory ? _failure : null;

    /// <summary>
    /// Whether another host should post instead. A Retry-After is meant for all hosts, and so is an objection to the
    /// content: the next host would not know which line to leave out.
    /// </summary>
    public bool HandsOver(TimeSpan now) => FailureAt(now) is { RetryAfter: null, IsAboutContent: false };

    /// <param name="failure">Null if the post was accepted.</param>
    public void Note(PostFailure? failure, TimeSpan now)
    {
        _failure = failure;
        _failures = failure is null ? 0 : _failures + 1;
        TimeSpan pause = failure is null ? TimeSpan.Zero : s_backOff.After(_failures);
        double asked = Math.Min(failure?.RetryAfter?.TotalSeconds ?? 0, RetryAfterHoursMax * 3600);
        _notBefore = now + TimeSpan.FromSeconds(Math.Max(pause.TotalSeconds, asked));
    }
}
