using MeshNet.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Tests.Cli;

/// <summary>A daemon's socket that answers what the test says.</summary>
internal sealed class ScriptedDaemon : IAsyncDisposable
{
    private readonly WebApplication _application;

    /// <param name="answers">By path, without its query. A path that is not there never gets an answer.</param>
    public ScriptedDaemon(string socketPath, IReadOnlyDictionary<string, string> answers)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socketPath));
        _application = builder.Build();
        _application.Run(async context =>
        {
            using StreamReader body = new(context.Request.Body);
            Asked.Add($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString} {await body.ReadToEndAsync()}".Trim());
            if (TimesOut(context.Request))
            {
                context.Response.StatusCode = StatusCodes.Status504GatewayTimeout;
                await context.Response.WriteAsJsonAsync(
                    Failure.Of("Docker did not answer", RefusalCode.Timeout), ModelJson.Default.Failure);
                return;
            }

            if (!answers.TryGetValue(context.Request.Path, out string? answer))
            {
                await Task.Delay(Timeout.InfiniteTimeSpan, context.RequestAborted);
            }

            context.Response.ContentType = "application/json";
            await context.Response.WriteAsync(answer!);
        });
    }

    public List<string> Asked { get; } = [];

    /// <summary>Picks the requests whose answer is that the daemon has timed out.</summary>
    public Func<HttpRequest, bool> TimesOut { get; init; } = _ => false;

    public Task StartAsync() => _application.StartAsync();

    public ValueTask DisposeAsync() => _application.DisposeAsync();
}
