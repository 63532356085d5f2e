using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static MeshNet.Daemon.Http.JsonRoutes;

namespace MeshNet.Daemon.Api;

/// <summary>The routes for tokens and invitations.</summary>
internal static class TokenRoutes
{
    public static void Map(IEndpointRouteBuilder routes, IMeshControl control)
    {
        (IMeshTokens tokens, IMeshInvitations invitations) = (control.Tokens, control.Invitations);
        Get(routes, "/meshnet/token", ModelJson.Default.Answer, async context => new Answer(await control.JoinLineAsync(context.RequestAborted)))
            .Describe("Returns the command that adds another host; it contains this host's token");
        Get(routes, "/meshnet/token/legacy", ModelJson.Default.Answer, async context => new Answer(await tokens.LegacyLineAsync(context.RequestAborted)))
            .Describe("Returns a join command that contains the mesh's key");
        Post(routes, "/meshnet/token/upgrade", tokens.UpgradeAsync).Describe("Switches the mesh to tokens that only admit");
        Post(routes, "/meshnet/secret/replace", tokens.ReplaceSecretAsync).Describe("Makes this host's secret file the mesh's bootstrap secret");
        Post(routes, "/meshnet/secret/accept", tokens.AcceptSecretAsync).Describe("Accepts that removed hosts had the bootstrap secret");
        Get<InvitationRow[]>(routes, "/meshnet/invitations", ModelJson.Default.InvitationRowArray, async context =>
            [.. await invitations.ListAsync(context.RequestAborted), .. await tokens.ListTokensAsync(context.RequestAborted)])
            .Describe("Lists this host's valid invitations and the mesh's tokens, without their secrets");
        Post(routes, "/meshnet/invitations", RequestJson.Default.InvitationRequest, """{"TtlSeconds": 3600, "Uses": 1}""", invitations.CreateAsync)
            .Describe("Issues an invitation and returns the command that joins with it");
        RequestDelegate revoke = async context =>
        {
            string id = Value(context, "id");
            Answer answer = new(await tokens.RevokeTokenAsync(id, context.RequestAborted) ?? invitations.Revoke(id));
            await WriteAsync(context, answer, ModelJson.Default.Answer);
        };
        routes.MapDelete("/meshnet/invitations/{id}", revoke).Returns<Answer>()
            .Describe("Revokes a token, or an invitation that this host has issued", new RouteParameter("id", "Its id", "3f9a1c07b2e4"));
    }
}
