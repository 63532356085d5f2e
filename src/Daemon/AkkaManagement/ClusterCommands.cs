using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.AkkaManagement;

/// <summary>
/// The write routes of Akka Management's HTTP API. Join and leave apply to the host that gets the request. Down removes a host permanently, like <c>meshnet node rm</c>,
/// and is likewise refused while that host is reachable.
/// </summary>
public static class ClusterCommands
{
    private const string Down = "Down";
    private const string Leave = "Leave";

    public static void Map(IEndpointRouteBuilder routes, IMeshControl control)
    {
        RequestDelegate join = context => JoinAsync(context, control);
        RequestDelegate prepare = PrepareAsync;
        RequestDelegate put = context => CommandAsync(context, control, () => OperationAsync(context));
        RequestDelegate delete = context => CommandAsync(context, control, () => Task.FromResult(Leave));
        routes.MapPost("/cluster/members", join).Returns<ClusterMessage>().Describe(
            "Joins this host to a mesh",
            new("address", "Of any member", "akka://meshnet@192.0.2.20:7947") { IsFormField = true },
            new("token", "The mesh's join token, from `meshnet token`", "MNET1-…") { IsFormField = true });
        routes.MapPut("/cluster", prepare).Returns<ClusterMessage>(status: StatusCodes.Status400BadRequest).Describe(
            "Always refused: a mesh needs no preparation for a full shutdown",
            new RouteParameter("operation", "`prepare-for-full-shutdown`", "prepare-for-full-shutdown") { IsFormField = true });
        routes.MapPut(ClusterRoutes.MemberPath, put).Returns<ClusterMessage>()
            .Describe("Makes this host leave, or removes another one for good",
                ClusterRoutes.MemberAddress, new("operation", $"`{Down}` or `{Leave}`", Leave) { IsFormField = true })
            .WithDescription("Down is `meshnet node rm`, and is refused while that host is reachable.");
        routes.MapDelete(ClusterRoutes.MemberPath, delete).Returns<ClusterMessage>().Describe("Makes this host leave", ClusterRoutes.MemberAddress);
    }

    /// <summary>Unlike Akka, which lets any reachable node join, a mesh requires its token.</summary>
    private static async Task JoinAsync(HttpContext context, IMeshControl control)
    {
        string address = await FieldAsync(context, "address");
        string token = await FieldAsync(context, "token");
        if (address.Length == 0 || token.Length == 0)
        {
            throw ControlException.BadRequest(
                "joining takes the form fields 'address', of any member, and 'token', which is in the line that 'meshnet token' prints there");
        }

        await control.JoinAsync(new JoinCommand(token, address[(address.LastIndexOf('@') + 1)..]), context.RequestAborted);
        await AnswerAsync(context, $"Joining {address}");
    }

    /// <summary>Akka's full-shutdown preparation stops rebalancing between nodes. A mesh never rebalances.</summary>
    private static async Task PrepareAsync(HttpContext context)
    {
        string operation = await FieldAsync(context, "operation");
        throw ControlException.BadRequest(operation.Equals("prepare-for-full-shutdown", StringComparison.OrdinalIgnoreCase)
            ? "Operation not supported: a mesh needs no preparation. Stop its hosts in any order: each keeps its addresses and networks, and resumes with them"
            : "Operation not supported");
    }

    private static async Task CommandAsync(HttpContext context, IMeshControl control, Func<Task<string>> readOperation)
    {
        string operation = await readOperation();
        MembershipView view = await control.MembersAsync(context.RequestAborted);
        Member member = ClusterRoutes.Meant(context, view);
        await ExecuteAsync(control, view, member, operation, context.RequestAborted);
        await AnswerAsync(context, $"{(operation == Down ? "Downing" : "Leaving")} {ClusterView.Address(member)}");
    }

    private static async Task<string> OperationAsync(HttpContext context)
    {
        string operation = await FieldAsync(context, "operation");
        return new[] { Down, Leave }.FirstOrDefault(known => known.Equals(operation, StringComparison.OrdinalIgnoreCase))
            ?? throw ControlException.BadRequest("Operation not supported");
    }

    /// <summary>A field of the request's form; empty when there is none.</summary>
    private static async Task<string> FieldAsync(HttpContext context, string name)
    {
        if (!context.Request.HasFormContentType)
        {
            return "";
        }

        try
        {
            return (await context.Request.ReadFormAsync(context.RequestAborted))[name].ToString();
        }
        catch (Exception error) when (error is InvalidDataException or (IOException and not BadHttpRequestException))
        {
            // A truncated multipart form throws IOException; an oversized one has its own status code.
            throw ControlException.BadRequest($"the form cannot be read: {error.Message}");
        }
    }

    private static Task<string> ExecuteAsync(IMeshControl control, MembershipView view, Member member, string operation, CancellationToken cancellation) =>
        operation == Down ? control.RemoveNodesAsync(new([member.Id.ToString()], AssertOff: false), cancellation)
        : member.Id == view.Self ? control.LeaveAsync(cancellation)
        : throw ControlException.Conflict(
            $"only {member.Name} itself can leave: send the request to it, or run 'meshnet leave' there. Down removes a host that is gone for good",
            RefusalCode.WrongHost);

    private static Task AnswerAsync(HttpContext context, string message) =>
        ClusterRoutes.WriteAsync(context, new ClusterMessage(message), ClusterJson.Default.ClusterMessage);
}
