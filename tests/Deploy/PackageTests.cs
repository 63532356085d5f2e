using System.Text.RegularExpressions;

namespace MeshNet.Deploy.Tests;

/// <summary>What is in the packages, and what they leave behind on a system without systemd.</summary>
[Collection(PackagesCollection.Name)]
public sealed partial class PackageTests(BuiltPackages packages)
{
    private static readonly string[] Needed =
    [
        "/etc/meshnet/meshnet.conf", "/usr/bin/meshnet", "/usr/lib/meshnet/meshnet", "/usr/lib/systemd/system/meshnet.service",
        "/usr/lib/systemd/system/meshnet.socket", "/usr/share/bash-completion/completions/meshnet", "/usr/share/doc/meshnet/changelog.gz",
        "/usr/share/doc/meshnet/copyright", "/usr/share/doc/meshnet/reference.conf", "/usr/share/fish/vendor_completions.d/meshnet.fish",
        "/usr/share/man/man8/meshnet.8.gz", "/usr/share/zsh/vendor-completions/_meshnet", "/usr/share/doc/meshnet/grafana.json",
        "/usr/share/doc/meshnet/alerts.yml", "/usr/share/doc/meshnet/docs/README.md", "/usr/share/doc/meshnet/docs/reference/problems.md",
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
    public async Task The_program_is_position_independent()
    {
        string header = (await Command.Run("sh", ["-ec", """
            file=$(mktemp) && trap 'rm "$file"' EXIT
            dpkg-deb --fsys-tarfile "$0" | tar -xO ./usr/lib/meshnet/meshnet >"$file"
            readelf --file-header "$file"
            """, packages.Deb])).Output;
        Assert.Matches(@"Type: +DYN ", header);
    }

    [Fact]
    public async Task The_settings_are_the_administrators_alone_and_survive_an_upgrade()
    {
        Assert.Equal("/etc/meshnet/meshnet.conf", (await Command.Run("dpkg-deb", ["--info", packages.Deb, "conffiles"])).Output);
        // They may hold the token of the HTTP API.
        string file = (await Command.Run("dpkg-deb", ["--contents", packages.Deb])).Lines.Single(line => line.EndsWith("/meshnet.conf", StringComparison.Ordinal));
        Assert.StartsWith("-rw------- root/root ", file, StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public async Task An_installed_package_works_and_a_purge_leaves_nothing()
    {
        using ThrowawaySystem system = new();
        string said = (await system.Run(Directory, $$"""
            dpkg --no-triggers --install /packages/{{Deb}} >/dev/null
            meshnet --version
            systemd-analyze verify --man=no meshnet.service meshnet.socket meshnet-fallback.service 2>&1 | grep -i meshnet && exit 1
            zcat /usr/share/man/man8/meshnet.8.gz | grep -c '^.SS "meshnet '
            . /usr/share/bash-completion/completions/meshnet
            COMP_WORDS=(meshnet network i) COMP_CWORD=2 COMP_LINE='meshnet network i' COMP_POINT=17
            _meshnet && echo "${COMPREPLY[@]}"
            """)).Output;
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

    /// <summary>As tar lists it: no rights for others but to read and run, no s bits.</summary>
    [GeneratedRegex(@"^(l.{9}|[-d]r[w-][x-](r-[x-]r-[x-]|------)) root/root +\d+ \S+ \S+ \.(?<path>/[^ ]*?)/?( -> .*)?$")]
    private static partial Regex ListedFile();

    [GeneratedRegex("^(/|/etc(/meshnet.*)?|/usr|/usr/(bin|lib|share)|/usr/bin/meshnet|/usr/(lib|share/doc)/meshnet(/.*)?|/usr/lib/systemd.*|/usr/share/(bash-completion|doc|fish|man|zsh).*)$")]
    private static partial Regex AllowedPath();
}
