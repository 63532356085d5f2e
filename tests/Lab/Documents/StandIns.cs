namespace MeshNet.Lab.Tests.Documents;

/// <summary>What the guides take as given and a lab lacks, so that their commands run unchanged.</summary>
internal static class StandIns
{
    public static async Task Shell(LabHost host, string script) => _ = (await host.Exec("sh", "-ec", script)).Output;

    /// <summary>The name applies from the daemon's next start.</summary>
    public static Task NameHost(LabHost host, string name) =>
        Shell(host, $"echo 'meshnet.host-name = {name}' >>/etc/meshnet/meshnet.conf");

    /// <summary>The lab has no sshd, so scp copies to and from the server's /root by HTTP.</summary>
    public static async Task FakeScp(LabHost server, params LabHost[] clients)
    {
        await Shell(server, """
            mkdir -p /etc/wireguard /tmp/scp/cgi-bin
            install /dev/stdin /tmp/scp/cgi-bin/file <<'END'
            #!/bin/sh
            if [ "$REQUEST_METHOD" = POST ]; then head -c "$CONTENT_LENGTH" >"/root/$QUERY_STRING"; fi
            printf 'Content-Type: text/plain\r\n\r\n'
            if [ "$REQUEST_METHOD" = GET ]; then cat "/root/$QUERY_STRING"; fi
            END
            busybox httpd -p 22 -h /tmp/scp
            """);
        await Task.WhenAll(clients.Select(client => Shell(client, """
            mkdir -p /etc/wireguard
            install /dev/stdin /run/lab/bin/scp <<'END'
            #!/bin/sh
            case $1 in
              *:*) curl -fsS -o "$2" "${1%:*}:22/cgi-bin/file?${1#*:}" ;;
              *) curl -fsS --data-binary "@$1" "${2%:}:22/cgi-bin/file?$1" ;;
            esac
            END
            """)));
    }

    public static Task MakeRedisImage(LabHost host) => Shell(host, """
        docker create --name seed --workdir /data lab redis-server --protected-mode no
        docker commit seed redis
        docker rm seed
        """);

    /// <summary>Starts an ACME server that validates on the real ports, and makes its host trust only that.</summary>
    public static Task StartPebble(LabHost host) => Shell(host, $$"""
        cd /tmp
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout pebble.key -out pebble.pem \
          -subj /CN=pebble -addext subjectAltName=IP:{{host.Address}}
        echo '{ "pebble": {
          "listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
          "certificate": "pebble.pem", "privateKey": "pebble.key" } }' >pebble.json
        PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 setsid pebble -config pebble.json >pebble.log 2>&1 </dev/null &
        curl -fsS --retry 30 --retry-delay 1 --retry-connrefused --cacert pebble.pem -o root.pem \
          https://{{host.Address}}:15000/roots/0 || { cat pebble.log; exit 1; }
        echo cacert=/tmp/root.pem >/root/.curlrc
        """);

    public static Task MakeTraefikImage(LabHost host) => Shell(host, $"""
        docker create --name seed lab
        docker cp --follow-link {TraefikFactAttribute.Program} seed:/bin/traefik
        docker commit --change 'ENTRYPOINT ["traefik"]' seed traefik
        docker rm seed
        """);

    /// <summary>The image asks Pebble instead of Let's Encrypt, so the guide's command runs unchanged.</summary>
    public static Task MakeTraefikImage(LabHost host, LabHost authority)
    {
        File.Copy($"{authority.Root}/tmp/pebble.pem", $"{host.Root}/tmp/pebble.pem");
        string server = $"--certificatesresolvers.letsencrypt.acme.caserver=https://{authority.Address}:14000/dir";
        return Shell(host, $"""
            docker create --name seed --env LEGO_CA_CERTIFICATES=/pebble.pem lab
            docker cp --follow-link {TraefikFactAttribute.Program} seed:/bin/traefik
            docker cp /tmp/pebble.pem seed:/
            docker commit --change 'ENTRYPOINT ["traefik", "{server}"]' seed traefik
            docker rm seed
            """);
    }
}
