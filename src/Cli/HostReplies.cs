using System.CommandLine;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli;

/// <summary>Queries every host of the mesh through the local daemon.</summary>
internal static class HostReplies
{
    /// <summary>Extra time for the local daemon to report which hosts timed out.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(1);

    public static Option<string> Timeout(string defaultValue, string description) =>
        new("--timeout") { Description = description, DefaultValueFactory = _ => defaultValue };

    /// <exception cref="CliException">The text is not a valid timeout.</exception>
    public static TimeSpan ReadTimeout(string text)
    {
        TimeSpan timeout;
        try
        {
            timeout = HoconReader.FromValue("timeout", text, "--timeout").GetTimeSpan("timeout", allowInfinite: false);
        }
        catch (HoconException)
        {
            timeout = TimeSpan.Zero;
        }

        return timeout > TimeSpan.Zero && timeout <= TimeoutMax
            ? timeout
            : throw new CliException($"--timeout is '{text}': give a time up to 1m, for example 500ms or 2s");
    }

    /// <returns>One reply for each host, in order of arrival.</returns>
    /// <exception cref="CliException">The local daemon cannot query other hosts, or does not respond.</exception>
    public static async IAsyncEnumerable<HostReply<T>> AskAsync<T>(
        DaemonClient daemon,
        string route,
        HttpContent? body,
        JsonTypeInfo<T> type,
        TimeSpan timeout,
        [EnumeratorCancellation] CancellationToken cancellation)
        where T : class
    {
        NodeRow[] nodes = await daemon.GetAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray, cancellation);
        string path = string.Create(CultureInfo.InvariantCulture, $"/meshnet/all/{route}?timeout={timeout.TotalMilliseconds:0}ms");
        long began = Stopwatch.GetTimestamp();
        using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, path) { Content = body };
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout + Slack);
        using StreamReader lines = new(await InTimeAsync(() => daemon.OpenAsync(request, limit.Token), cancellation));
        while (await InTimeAsync(() => lines.ReadLineAsync(limit.Token).AsTask(), cancellation) is { } text)
        {
            TimeSpan after = Stopwatch.GetElapsedTime(began);
            HostLine line = JsonSerializer.Deserialize(text, LineJson.Default.HostLine)
                ?? throw new CliException("the daemon's answer has an empty line: see its log");
            yield return HostReply<T>.Read(line, nodes.FirstOrDefault(node => node.Id == line.Node), type) with { After = after };
        }
    }

    private static async Task<T> InTimeAsync<T>(Func<Task<T>> step, CancellationToken cancellation)
    {
        try
        {
            return await step();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new CliException("the daemon of this host timed out while querying the other hosts: see 'meshnet status' and its log");
        }
    }

    public static string DescribeRemoval(string host) =>
        $"{host} is being removed: 'meshnet status' says what that waits for";
}

/// <summary>What one host answered.</summary>
/// <param name="Line">The reply as the local daemon relayed it.</param>
/// <param name="Answer">Null where there is none.</param>
public sealed record HostReply<T>(HostLine Line, T? Answer)
    where T : class
{
    public string Host => Line.Host;

    /// <summary>How long it took.</summary>
    public TimeSpan After { get; init; }

    /// <summary>Why there is no answer, as a sentence with the host's name.</summary>
    public string Silence => this switch
    {
        { IsBeingRemoved: true } => HostReplies.DescribeRemoval(Host),
        { IsShutDown: true } => $"{Host} was shut down, and is not back yet",
        { ErrorNamesHost: true } => Line.Error ?? Host,
        _ => $"{Host}: {Line.Error}",
    };

    private bool IsBeingRemoved { get; init; }

    private bool IsShutDown { get; init; }

    /// <summary>True for errors that this host wrote about the other; the other host's own say "this host".</summary>
    private bool ErrorNamesHost { get; init; }

    /// <param name="node">The host's membership row.</param>
    internal static HostReply<T> Read(HostLine line, NodeRow? node, JsonTypeInfo<T> type)
    {
        bool isOther = node is { Status: not "dead", Version.Length: > 0 } && node.Version != ProductVersion.Text;
        string other = $"{line.Host} runs meshnet {node?.Version}, which does not support this request from meshnet {ProductVersion.Text}: "
            + "run the same version on both";
        if (line is { Status: (int)HttpStatusCode.OK, Answer: { } answer })
        {
            try
            {
                return new(line, answer.Deserialize(type));
            }
            catch (JsonException error)
            {
                return new(line with { Answer = null, Error = isOther ? other : $"its answer cannot be read: {error.Message}" }, null) { ErrorNamesHost = isOther };
            }
        }

        bool isUnknown = line.Status is null or (int)HttpStatusCode.NotFound or (int)HttpStatusCode.Forbidden;
        string reason = line.Error ?? Reason(line.Answer) ?? $"it answered {line.Status} without a reason: see its log";
        return new(line with { Answer = null, Error = isOther && isUnknown ? other : reason }, null)
        {
            ErrorNamesHost = (isOther && isUnknown) || line.Error is not null,
            IsShutDown = node is { Status: "suspect" or "dead", Drain: DrainStatus.ForShutdown },
            IsBeingRemoved = node is { Self: false } and ({ BeingRemoved: true } or { Status: "removed" }),
        };
    }

    private static string? Reason(JsonElement? answer) =>
        answer is { ValueKind: JsonValueKind.Object } failure && failure.TryGetProperty(nameof(Failure.Error), out JsonElement error) ? error.ToString() : null;
}
