using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Tests.Docker;

public sealed class SecretLabelsTests
{
    [Theory]
    [InlineData("traefik.http.middlewares.auth.basicAuth.users", true)]
    [InlineData("traefik.http.middlewares.api.headers.customrequestheaders.X-Api-Key", true)]
    [InlineData("traefik.http.middlewares.oidc.plugin.oidc.clientSecret", true)]
    [InlineData("caddy_1.basic_auth.alice", true)]
    [InlineData("caddy.tls.dns", true)]
    [InlineData("prometheus.bearer_token", true)]
    [InlineData("prometheus.bearer_token_file", false)]
    [InlineData("traefik.http.middlewares.auth.basicauth.usersfile", false)]
    [InlineData("traefik.http.routers.token.rule", false)]
    [InlineData("com.docker.compose.service", false)]
    public void Only_a_key_that_names_a_credential_is_reported(string key, bool isSecret) => Assert.Equal(isSecret, SecretLabels.LooksSecret(key));
}
