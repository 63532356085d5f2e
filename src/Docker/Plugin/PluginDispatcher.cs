using System.Collections.Frozen;
using System.Diagnostics;
using MeshNet.Hosting.Service;

namespace MeshNet.Docker.Plugin;

/// <summary>The protocol without its transport: path and body in, status and body out. Never fails unless cancelled.</summary>
/// <param name="handler">Does the work.</param>
/// <param name="onDefect">Called with the method and the exception when the handler fails because of a bug, so that the stack trace can be logged.</param>
/// <param name="onRefusal">Called with the method and the error message that Docker gets when a call is refused.</param>
public sealed class PluginDispatcher(IPluginHandler handler, Action<string, Exception> onDefect, Action<string, string>? onRefusal = null)
{
    private const int Ok = 200;
    private const int NotFound = 404;

    private readonly FrozenDictionary<string, PluginMethod> _methods = PluginMethods.Of(handler);

    /// <summary>Every method's name, in order.</summary>
    public IReadOnlyList<string> Methods => [.. _methods.Keys.Order(StringComparer.Ordinal)];

    /// <param name="path">The request's path: a slash and the method.</param>
    /// <param name="body">The request's body as it came.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits for the response.</param>
    public async Task<PluginReply> DispatchAsync(string path, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        string name = path.TrimStart('/');
        if (!_methods.TryGetValue(name, out PluginMethod? method))
        {
            return PluginReply.Failure(NotFound, $"MeshNet's plugin has no method {Shorten(name)}.");
        }

        long since = Stopwatch.GetTimestamp();
        string result = "failed";
        try
        {
            ReadOnlyMemory<byte> answer = await method.InvokeAsync(body, cancellationToken);
            result = "done";
            return new(Ok, answer);
        }
        catch (PluginException refusal)
        {
            onRefusal?.Invoke(name, refusal.Message);
            result = "refused";
            return PluginReply.Refusal(name, ComposeKeys.Explain(refusal.Message));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            throw;
        }
        catch (Exception defect)
        {
            onDefect(name, defect);
            return PluginReply.Refusal(name, $"MeshNet failed in {name} ({FirstLine(defect.Message)}); see the daemon's log, and try again.");
        }
        finally
        {
            Latencies.PluginCalled(name, result, since);
        }
    }

    private static string FirstLine(string text) => text.AsSpan().TrimStart().EnumerateLines() is var lines && lines.MoveNext()
        ? lines.Current.ToString()
        : text;

    private static string Shorten(string name)
    {
        const int Shown = 80;
        return name.Length <= Shown ? name : $"{name[..Shown]}…";
    }
}
