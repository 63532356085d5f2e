namespace MeshNet.Lab.Tests;

public sealed class SecretTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task No_log_or_status_shows_the_token_that_the_hosts_joined_with()
    {
        string token = (await Node1.Exec("sh", "-ec", "meshnet token | grep -om1 'MNET[0-9]-[A-Za-z0-9_-]*'")).Output;

        foreach (LabHost host in Hosts)
        {
            string shown = Lab.LogOf(host.Number) + await host.Status();
            Assert.DoesNotContain(token[^16..], shown, StringComparison.Ordinal);
        }
    }
}
