namespace MeshNet.Lab.Tests;

/// <summary>Debian's HAProxy and nginx, which ask for names through one UDP socket for as long as they run.</summary>
public sealed class ProxyTests(DockerLab lab) : LabTest(lab)
{
    private const string HaProxy = """
        resolvers docker
            nameserver embedded 127.0.0.11:53
            timeout resolve 300ms
            timeout retry 300ms
            hold valid 300ms
            hold nx 300ms
        defaults
            mode http
            timeout connect 1s
            timeout client 5s
            timeout server 5s
        listen front
            bind :81
            server back web:80 resolvers docker resolve-prefer ipv4 init-addr none
        """;

    private const string Nginx = """
        user root root;
        daemon off;
        pid /tmp/nginx.pid;
        events { }
        http {
            access_log off;
            client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp; scgi_temp_path /tmp;
            resolver 127.0.0.11 valid=1s ipv6=off;
            resolver_timeout 1s;
            server { listen 82; location / { set $back web; proxy_pass http://$back; } }
        }
        """;

    [Theory]
    [InlineData("TERM")]
    [InlineData("KILL")]
    public async Task Haproxy_and_nginx_follow_a_name_of_another_host_after_a_restart_of_the_daemon(string signal)
    {
        await CreateNetworkEverywhere("demo");
        await Serve(Node2, "first");
        await Node1.RunIdle("client", "--network", "demo");
        await Proxy("haproxy", HaProxy, "haproxy -db -f /tmp/conf");
        await Proxy("nginx", Nginx, "nginx -e stderr -c /tmp/conf");
        await BothLeadTo("first");

        _ = (await Lab.Script("stop", ["1", "meshnet", signal])).Output;
        // From here on their queries have reached Docker's resolver.
        await Eventually.Prints(
            "names fail open", () => Node1.In("client", "dig", "+short", "+tries=1", "+time=1", "nginx"), address => address.Length > 0);
        await Serve(Node3, "second");
        _ = (await Node2.Docker("rm", "-f", "first")).Output;
        _ = await Node1.In("client", "curl", "-s", "-m", "2", "http://nginx:82/");
        _ = (await Lab.Script("start", ["1", "meshnet"])).Output;

        Figures.Print($"dns: HAProxy and nginx lead to a new container {(await BothLeadTo("second")).TotalSeconds:0.0} s after the daemon's start");
    }

    private static async Task Serve(LabHost host, string name) => _ = (await host.Docker(
        "run", "-d", "--name", name, "--network", "demo", "--network-alias", "web", "lab", "sh", "-c", $"echo {name} >/tmp/index.html; exec httpd -f -h /tmp")).Output;

    /// <summary>The image has the C library only, so the container gets the machine's programs and their libraries.</summary>
    private async Task Proxy(string name, string configuration, string command) => _ = (await Node1.Docker(
        "run", "-d", "--name", name, "--network", "demo", "-v", "/usr:/machine:ro", "-e", $"CONF={configuration}", "lab", "sh", "-c",
        $"echo \"$CONF\" >/tmp/conf; LD_LIBRARY_PATH=$(echo /machine/lib/*-linux-gnu | tr ' ' :) exec /machine/sbin/{command}")).Output;

    private async Task<TimeSpan> BothLeadTo(string name) => (await Eventually.Becomes(
        $"HAProxy and nginx lead to {name}",
        () => Node1.In("client", "curl", "-s", "-m", "2", "http://haproxy:81/", "http://nginx:82/"),
        answers => answers.Stdout == $"{name}\n{name}\n")).Took;
}
