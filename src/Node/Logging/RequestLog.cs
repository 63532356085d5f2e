using Akka.Event;
using MeshNet.Node.Api;

namespace MeshNet.Node.Logging;

/// <summary>What the log tells of failed requests to the management API: who was refused, and of a failure that nobody foresaw also where it came from.</summary>
internal static class RequestLog
{
    public static RequestFailed On(ILoggingAdapter log) => (request, status, cause) =>
    {
        const string Known = "{0} is answered with {1}: {2}";
        switch ((HttpStatusCode)status)
        {
            case HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden:
                log.Warning("{0} is refused: {1}", request, cause.Message);
                break;
            case < HttpStatusCode.InternalServerError:
                log.Debug(Known, request, status, cause.Message);
                break;
            default:
                if (cause is ControlException { InnerException: null })
                {
                    log.Warning(Known, request, status, cause.Message);
                }
                else
                {
                    log.Error(cause, "{0} is answered with {1}", request, status);
                }

                break;
        }
    };
}
