using Akka.Event;
using MeshNet.Contracts;

namespace MeshNet.Daemon.Api;

/// <summary>Logs failed management API requests: denied clients as warnings, and unexpected failures with their stack trace.</summary>
public static class RequestLog
{
    public static RequestFailed On(ILoggingAdapter log) => (request, status, cause) =>
    {
        const string Known = "{0} failed with status {1}: {2}";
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
                    log.Error(cause, "{0} failed with status {1}", request, status);
                }

                break;
        }
    };
}
