using System.Text.RegularExpressions;

namespace MeshNet.Deploy.Tests;

/// <summary>What is in the packages, and what they leave behind on a system without systemd.</summary>
[Collection(PackagesCollection.Name)]
public sealed partial class PackageTests(BuiltPackages packages)
{
    private static readonly string[] Needed =
    [
        "/etc/meshnet/meshnet.conf", "/usr/bin/meshnet", "/usr/lib/meshnet/meshnet", "/usr/libexec/meshnet/meshnet", "/usr/lib/systemd/system/meshnet.service",
        "/usr/lib/systemd/system/meshnet.socket", "/usr/share/bash-completion/completions/meshnet", "/usr/share/doc/meshnet/changelog.gz",
        "/usr/share/doc/meshnet/copyright", "/usr/share/doc/meshnet/reference.conf", "/usr/share/fish/vendor_completions.d/meshnet.fish",
        "/usr/share/man/man8/meshnet.8.gz", "/usr/share/zsh/vendor-completions/_meshnet", "/usr/share/doc/meshnet/grafana.json",
        "/usr/share/doc/meshnet/alerts.yml", "/usr/share/doc/meshnet/docs/README.md", "/usr/share/doc/meshnet/docs/reference/problems.md",
        "/usr/share/doc/meshnet/examples/cloud-init.yaml",
    ];

    private string Directory => Path.GetDirectoryName(packages.Deb)!;

    private string Deb => Path.GetFileName(packages.Deb);

    private string Archive => Path.GetFileName(packages.Archive);

    [Fact]
    public async Task The_package_holds_what_a_host_needs_and_all_of_it_is_roots_alone_to_change()
    {
        Match[] files = [.. (await Command.Run("dpkg-deb", ["--contents", packages.Deb])).Lines.Select(line => ListedFile().Match(line))];
        Assert.All(files, file => Assert.True(file.Success, "a file is not root's, can be changed by others, or runs with more rights than its caller"));
        Assert.Empty(Needed.Except(files.Select(file => file.Groups["path"].Value)));
        // Debian's places for programs, units, documents and settings; /opt and /usr/local belong to others.
        Assert.DoesNotContain(files, file => !AllowedPath().IsMatch(file.Groups["path"].Value));
    }

    /// <summary>A root process that parses containers' packets needs ASLR, which Linux gives only to a position-independent executable.</summary>
    [Fact]
    public async Task The_program_is_position_independent() =>
        Assert.Matches(@"Type: +DYN ", await WithProgram("readelf --file-header $program"));

    /// <summary>A cross-build runs these under qemu-user, with no library of that architecture but libc.</summary>
    [Theory]
    [InlineData("--version")]
    [InlineData("manual")]
    public async Task What_the_packaging_asks_of_the_program_needs_no_OpenSSL(string argument)
    {
        string loaded = await WithProgram($"LD_DEBUG=files $program {argument} 2>&1 >/dev/null");
        Assert.Contains("file=libc.so", loaded, StringComparison.Ordinal);
        Assert.DoesNotContain("libssl", loaded, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_settings_are_the_administrators_alone_and_survive_an_upgrade()
    {
        Assert.Equal("/etc/meshnet/meshnet.conf", (await Command.Run("dpkg-deb", ["--info", packages.Deb, "conffiles"])).Output);
        // They may hold the token of the HTTP API.
        string file = (await Command.Run("dpkg-deb", ["--contents", packages.Deb])).Lines.Single(line => line.EndsWith("/meshnet.conf", StringComparison.Ordinal));
        Assert.StartsWith("-rw------- root/root ", file, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lintian_reports_no_error() =>
        Assert.DoesNotContain("E: ", (await Command.Run("lintian", ["--fail-on", "error", packages.Deb], TimeSpan.FromMinutes(3))).Output, StringComparison.Ordinal);

    [Fact]
    public async Task Every_package_has_its_checksum()
    {
        string[] verified = (await Command.Run("env", ["-C", Directory, "LC_ALL=C", "sha256sum", "--check", "--strict", packages.Checksums])).Lines;
        Assert.All([Deb, Archive, Path.GetFileName(packages.Rpm)], file => Assert.Contains($"{file}: OK", verified));
    }

    /// <summary>Hosts have Docker from one of several sources, or Podman. apt and dnf install what is recommended, too.</summary>
    [Fact]
    public async Task No_package_pulls_in_a_container_engine()
    {
        string pulled = (await Command.Run("dpkg-deb", ["--field", packages.Deb, "Pre-Depends", "Depends", "Recommends"])).Output
            + (await Command.Run("rpm", ["--query", "--requires", "--recommends", "--package", packages.Rpm])).Output;
        Assert.Contains("libnftables1", pulled, StringComparison.Ordinal);
        Assert.Contains("libnftables.so.1()(64bit)", pulled, StringComparison.Ordinal);
        Assert.Equal(2, pulled.Split("ca-certificates").Length - 1);
        Assert.DoesNotMatch("docker|moby|podman|containerd", pulled);
    }

    [PrivilegedFact]
    public async Task The_rpm_installs_upgrades_keeps_settings_and_is_removed()
    {
        // rpm's database on Debian knows none of the libraries.
        string install = $"rpm --force-debian --nodeps --upgrade --replacepkgs /packages/{Path.GetFileName(packages.Rpm)}";
        using ThrowawaySystem system = new();
        Assert.Contains("systemctl enable --now meshnet", (await system.Run(Directory, $"{install}; meshnet --version")).Output, StringComparison.Ordinal);
        Assert.Empty(Needed.Select(path => path.Replace("zsh/vendor-completions", "zsh/site-functions", StringComparison.Ordinal)).Except(system.Changes));
        (await system.Run(Directory, $"cd /tmp && tar -xf /packages/{Archive} && ./meshnet-*/install.sh")).Complains("installed as a package");

        string kept = (await system.Run(Directory, $"""
            echo '# mine' >>/etc/meshnet/meshnet.conf
            {install} >&2
            stat -c '%a %U' /etc/meshnet/meshnet.conf
            tail -n 1 /etc/meshnet/meshnet.conf
            rm -r /etc/meshnet
            rpm --force-debian --erase meshnet
            """)).Output;
        Assert.Equal("600 root\n# mine", kept);
        Assert.DoesNotContain(system.Changes, path => path.Contains("meshnet", StringComparison.Ordinal));
    }

    /// <summary>SELinux labels /usr/libexec as programs, and /usr/lib as libraries.</summary>
    [PrivilegedFact]
    public async Task The_program_is_in_libexec_and_its_former_path_leads_there()
    {
        foreach (string install in (string[])[$"dpkg --no-triggers --install /packages/{Deb}", $"tar -C /tmp -xf /packages/{Archive}; /tmp/meshnet-*/install.sh"])
        {
            using ThrowawaySystem system = new();
            CommandResult paths = await system.Run(Directory, $"({install}) >&2; readlink -e /usr/bin/meshnet /usr/lib/meshnet/meshnet");
            Assert.Equal(["/usr/libexec/meshnet/meshnet", "/usr/libexec/meshnet/meshnet"], paths.Lines);
        }
    }

    [PrivilegedFact]
    public Task The_package_is_purged_without_settings_and_libnftables() =>
        IsPurgedWithoutSettingsAndLibnftables($"dpkg --no-triggers --install /packages/{Deb}", "dpkg --no-triggers --purge meshnet");

    [PrivilegedFact]
    public Task The_archive_is_purged_without_settings_and_libnftables() =>
        IsPurgedWithoutSettingsAndLibnftables($"tar -C /tmp -xf /packages/{Archive}; /tmp/meshnet-*/install.sh", "/usr/lib/meshnet/uninstall.sh --purge");

    [PrivilegedFact]
    public async Task An_installed_package_works_and_a_purge_leaves_nothing()
    {
        using ThrowawaySystem system = new();
        string said = (await system.Run(Directory, $$"""
            dpkg --no-triggers --install /packages/{{Deb}}
            meshnet --version
            systemd-analyze verify --man=no meshnet.service meshnet.socket meshnet-fallback.service \
              meshnet-drain.service 2>&1 | grep -i meshnet && exit 1
            zcat /usr/share/man/man8/meshnet.8.gz | grep -c '^.SS "meshnet '
            . /usr/share/bash-completion/completions/meshnet
            COMP_WORDS=(meshnet network i) COMP_CWORD=2 COMP_LINE='meshnet network i' COMP_POINT=17
            _meshnet && echo "${COMPREPLY[@]}"
            """)).Output;
        Assert.Contains("Start it with: systemctl enable --now meshnet", said, StringComparison.Ordinal);
        Assert.EndsWith("\ninspect", said, StringComparison.Ordinal);
        Assert.Contains("/usr/lib/meshnet/meshnet", system.Changes);

        // As after a start, and with settings that cannot be used.
        _ = (await system.Run(Directory, "mkdir /var/lib/meshnet && echo 'meshnet {' >>/etc/meshnet/meshnet.conf && dpkg --no-triggers --purge meshnet")).Output;
        Assert.Empty(system.Changes);
    }

    [PrivilegedFact]
    public async Task The_archive_installs_twice_keeps_settings_and_is_removed_without_a_trace()
    {
        using ThrowawaySystem system = new();
        _ = (await system.Run(Directory, $"""
            umask 077
            cd /tmp && tar --no-same-permissions -xf /packages/{Archive}
            ./meshnet-*/install.sh
            setpriv --reuid 1234 --regid 1234 --clear-groups meshnet --version
            echo '# mine' >>/etc/meshnet/meshnet.conf
            ./meshnet-*/install.sh
            grep -q '# mine' /etc/meshnet/meshnet.conf
            test "$(stat -c '%a %U' /etc/meshnet/meshnet.conf)" = '600 root'
            meshnet --version
            """)).Output;
        (await system.Run(Directory, $"dpkg --no-triggers --install /packages/{Deb}")).Complains("run /usr/lib/meshnet/uninstall.sh first");

        _ = (await system.Run(Directory, "/usr/lib/meshnet/uninstall.sh && test -e /etc/meshnet/meshnet.conf")).Output;
        _ = (await system.Run(Directory, $"cd /tmp && tar -xf /packages/{Archive} && ./meshnet-*/uninstall.sh --purge")).Output;
        Assert.Empty(system.Changes);
    }

    [PrivilegedFact]
    public async Task A_processor_without_x86_64_v2_is_refused_before_anything_is_installed()
    {
        // The loader then describes a processor such as QEMU's kvm64.
        const string OldProcessor = "GLIBC_TUNABLES=glibc.cpu.hwcaps=-SSE4_2";
        string[] commands =
        [
            $"dpkg --no-triggers --install /packages/{Deb}",
            $"rpm --force-debian --nodeps --upgrade /packages/{Path.GetFileName(packages.Rpm)}",
        ];
        using ThrowawaySystem system = new();
        foreach (string command in commands)
        {
            (await system.Run(Directory, $"{OldProcessor} {command}")).Complains("needs a processor with x86-64-v2");
            Assert.DoesNotContain(system.Changes, path => path.Contains("libexec", StringComparison.Ordinal));
        }
    }

    [PrivilegedFact]
    public async Task A_prefix_that_is_unsafe_or_clashes_with_another_installation_is_refused()
    {
        using ThrowawaySystem system = new();
        (await Run("install --prefix")).Complains("needs a directory");
        (await Run("install --prefix '/opt/my apps'")).Complains("may contain only");
        (await Run("install --prefix /tmp")).Complains("other users could replace");
        Assert.Empty(system.Changes);
        (await Run("mkdir /var/lib/meshnet; install --prefix /opt/one"))
            .Complains("move that directory to /opt/one/var/lib");

        _ = (await Run("rmdir /var/lib/meshnet; install --prefix /opt/one")).Output;

        (await Run("install --prefix /opt/two")).Complains("installed in /opt/one");
        (await Run($"dpkg --no-triggers --install /packages/{Deb}")).Complains("with --prefix");
        _ = (await Run("/opt/one/lib/meshnet/uninstall.sh; /tmp/meshnet-*/uninstall.sh --purge")).Output;
        Assert.DoesNotContain(system.Changes, path => path.Contains("meshnet", StringComparison.Ordinal));

        Task<CommandResult> Run(string script) => system.Run(
            Directory,
            $$"""tar -C /tmp -xf /packages/{{Archive}}; install() { /tmp/meshnet-*/install.sh "$@"; }; {{script}}""");
    }

    private async Task IsPurgedWithoutSettingsAndLibnftables(string install, string purge)
    {
        using ThrowawaySystem system = new();
        CommandResult result = await system.Run(Directory, $"{install}; mkdir /var/lib/meshnet; rm -r /etc/meshnet /usr/lib/*/libnftables.so.1*; {purge}");

        _ = result.Output;
        Assert.Empty(result.Stderr);
        Assert.DoesNotContain(system.Changes, path => path.Contains("meshnet", StringComparison.Ordinal));
    }

    /// <summary>As tar lists it: no rights for others but to read and run, no s bits.</summary>
    /// <summary>Runs a shell command in which $program is the package's program.</summary>
    private async Task<string> WithProgram(string command) => (await Command.Run("sh", ["-ec", $"""
        program=$(mktemp) && trap 'rm "$program"' EXIT
        dpkg-deb --fsys-tarfile "$0" | tar -xO ./usr/libexec/meshnet/meshnet >"$program"
        chmod +x "$program"
        {command}
        """, packages.Deb])).Output;

    [GeneratedRegex(@"^(l.{9}|[-d]r[w-][x-](r-[x-]r-[x-]|------)) root/root +\d+ \S+ \S+ \.(?<path>/[^ ]*?)/?( -> .*)?$")]
    private static partial Regex ListedFile();

    [GeneratedRegex("^(/|/etc(/meshnet.*)?|/usr|/usr/(bin|lib|libexec|share)|/usr/bin/meshnet|/usr/(lib|libexec|share/doc)/meshnet(/.*)?"
        + "|/usr/lib/systemd.*|/usr/share/(bash-completion|doc|fish|man|zsh).*)$")]
    private static partial Regex AllowedPath();
}
