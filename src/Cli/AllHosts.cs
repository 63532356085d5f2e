using System.CommandLine;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli;

/// <summary>The <c>--all</c> and <c>--timeout</c> options of commands that can query every host, and the output of such commands.</summary>
public sealed class AllHosts
{
    private readonly Option<bool> _all = new("--all") { Description = "Query every host of the mesh; exit code 1 if one is unreachable or unhealthy" };
    private readonly Option<string> _timeout;

    private AllHosts(string timeout) => _timeout = HostReplies.Timeout(timeout, "With --all: timeout for each host, up to 1m");

    /// <param name="timeout">The default timeout; slow commands need a longer one.</param>
    public static AllHosts AddTo(Command command, string timeout = "2s")
    {
        AllHosts all = new(timeout);
        command.Add(all._all);
        command.Add(all._timeout);
        return all;
    }

    /// <exception cref="CliException">A timeout was given without <c>--all</c>.</exception>
    public bool AreAsked(ParseResult parsed) => parsed.GetValue(_all)
        || (parsed.GetResult(_timeout) is { Implicit: false }
            ? throw new CliException("--timeout is the timeout for other hosts: add --all to query them, or leave it out")
            : false);

    /// <summary>Shows the rows of this host, or with <c>--all</c> those of every host below its name.</summary>
    /// <param name="route">The API route, without <c>/meshnet/</c>.</param>
    public async Task ListAsync<T>(
        CliContext context,
        ParseResult parsed,
        string route,
        JsonTypeInfo<T[]> type,
        Action<TextWriter, T[]> print,
        CancellationToken cancellation)
    {
        if (!AreAsked(parsed))
        {
            using DaemonClient daemon = context.Connect(parsed);
            T[] own = await daemon.GetAsync($"/meshnet/{route}", type, cancellation);
            context.Show(parsed, own, type, output => print(output, own));
            return;
        }

        ImmutableArray<HostReply<T[]>> replies = await ShowAsync(context, parsed, route, null, type, PrintNamed, cancellation);
        Evaluate(replies, _ => true);

        void PrintNamed(TextWriter output, string host, T[] rows)
        {
            output.WriteLine($"{host}:");
            print(output, rows);
        }
    }

    /// <summary>Queries all hosts and prints each reply as it arrives: as a JSON line with <c>--json</c>, else by <paramref name="print"/>.</summary>
    /// <param name="route">The API route, without <c>/meshnet/</c>.</param>
    /// <param name="body">The POST body; null for GET.</param>
    public async Task<ImmutableArray<HostReply<T>>> ShowAsync<T>(
        CliContext context,
        ParseResult parsed,
        string route,
        HttpContent? body,
        JsonTypeInfo<T> type,
        Action<TextWriter, string, T> print,
        CancellationToken cancellation)
        where T : class
    {
        TextWriter output = parsed.InvocationConfiguration.Output;
        ImmutableArray<HostReply<T>>.Builder replies = ImmutableArray.CreateBuilder<HostReply<T>>();
        await foreach (HostReply<T> reply in AskAsync(context, parsed, route, body, type, cancellation))
        {
            replies.Add(reply);
            if (parsed.GetValue(context.Json))
            {
                output.WriteLine(JsonSerializer.Serialize(reply.Line, LineJson.Sentences.HostLine));
            }
            else if (reply.Answer is { } answer)
            {
                print(output, reply.Host, answer);
            }
            else
            {
                output.WriteLine(reply.Silence);
            }
        }

        return replies.ToImmutable();
    }

    /// <summary>Queries all hosts as <see cref="ShowAsync"/> does, and prints nothing.</summary>
    public async IAsyncEnumerable<HostReply<T>> AskAsync<T>(
        CliContext context, ParseResult parsed, string route, HttpContent? body, JsonTypeInfo<T> type, [EnumeratorCancellation] CancellationToken cancellation)
        where T : class
    {
        TimeSpan timeout = HostReplies.ReadTimeout(parsed.GetValue(_timeout)!);
        using DaemonClient daemon = context.Connect(parsed);
        await foreach (HostReply<T> reply in HostReplies.AskAsync(daemon, route, body, type, timeout, cancellation))
        {
            yield return reply;
        }
    }

    /// <param name="shutDown">The hosts whose silence is no fault, because they have announced their shutdown.</param>
    /// <exception cref="CliException">A host is unreachable or unhealthy, or refused; the message names it.</exception>
    public static void Evaluate<T>(
        ImmutableArray<HostReply<T>> replies, Func<T, bool> isHealthy, params string[] shutDown)
        where T : class
    {
        string[] faults =
        [
            .. Named("no answer from", reply => reply is { Answer: null, Line.Status: null } && LacksExcuse(reply)),
            .. Named("refused by", reply => reply is { Answer: null, Line.Status: not null }),
            .. Named("something is wrong on", reply => reply.Answer is { } answer && !isHealthy(answer)),
        ];
        if (faults.Length > 0)
        {
            throw new CliException(string.Join("; ", faults));
        }

        bool LacksExcuse(HostReply<T> reply) => !shutDown.Contains(reply.Host);

        IEnumerable<string> Named(string what, Func<HostReply<T>, bool> matches)
        {
            string[] hosts = [.. replies.Where(matches).Select(reply => reply.Host).Order(StringComparer.Ordinal)];
            return hosts.Length > 0 ? [$"{what} {string.Join(", ", hosts)}"] : [];
        }
    }
}
