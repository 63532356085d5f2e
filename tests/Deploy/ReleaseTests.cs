namespace MeshNet.Deploy.Tests;

/// <summary>From a clone to signed repositories, and to the tutorial on hosts that have no checkout.</summary>
[Collection(PackagesCollection.Name)]
public sealed class ReleaseTests(BuiltPackages packages)
{
    /// <summary>
    /// The clone restores its locked packages and compiles the C#. The native compiler, which takes minutes and reads no git data, is spared: the clone gets this
    /// checkout's program.
    /// </summary>
    private const string BuildInClone = """
        git -c safe.directory='*' clone -q "file://$0" "$1/clone"
        cd "$1/clone"
        MESHNET_NATIVE=no bash lab/lib/publish.sh
        rm -r artifacts/meshnet
        cp -a "$0/artifacts/meshnet" artifacts
        sed -i 's/ no$/ yes/' artifacts/meshnet.stamp
        deploy/package --format deb
        test -z "$(git status --porcelain)"
        mv artifacts/*.deb "$1/meshnet.deb"
        rm -rf "$1/clone"
        """;

    /// <summary>There is no registry to pull nginx from.</summary>
    private const string Images = """
        for name in httpd wget; do ln -s busybox image/bin/$name; done
        echo welcome >image/index.html
        tar -C image -c . | docker import - busybox
        tar -C image -c . | docker import --change 'CMD ["httpd", "-f"]' - nginx
        """;

    /// <summary>apt and dnf with no other source, trusting only the repository's key.</summary>
    private const string Clients = """
        rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/* /etc/yum.repos.d
        mkdir /etc/yum.repos.d
        echo 'deb [signed-by=/packages/meshnet.asc] file:/packages/apt stable main' >/etc/apt/sources.list
        printf '%s\n' '[meshnet]' name=MeshNet 'baseurl=file:///packages/yum/$basearch' gpgkey=file:///packages/meshnet.asc repo_gpgcheck=1 >/etc/yum.repos.d/meshnet.repo
        rpm --import /packages/meshnet.asc
        """;

    private const string Apt = "rm -rf /var/lib/apt/lists/*; apt-get -qq -o APT::Sandbox::User=root update --error-on=any";
    private const string Dnf = "rm -rf /var/cache/dnf; dnf -qy --releasever 9 --setopt skip_if_unavailable=0 repoquery --qf '%{name}'";

    private static readonly string Prefix = Environment.GetEnvironmentVariable("MESHNET_LAB_PREFIX") ?? "mnt-";

    [LongFact]
    public async Task A_package_from_a_plain_clone_runs_the_tutorial_that_it_installs()
    {
        string work = Directory.CreateTempSubdirectory("mn-clone-").FullName;
        Machine[] machines = [new(1, Prefix), new(2, Prefix)];
        try
        {
            _ = (await Command.Run("sh", ["-ec", BuildInClone, Repository.Root, work], TimeSpan.FromMinutes(15))).Output;
            _ = (await Machine.Script(Prefix, "up", "2")).Output;
            await Task.WhenAll(machines.Select(async machine =>
            {
                machine.Give(Path.Combine(work, "meshnet.deb"));
                await machine.GiveImage();
                _ = (await machine.Shell($"{Images}\napt-get install -y ./meshnet.deb\nsystemctl enable --now meshnet")).Output;
            }));
            _ = (await machines[1].Shell((await machines[0].Shell("meshnet init")).Output)).Output;

            // Every other piece is a code block, whose first line says on which host it runs. The second machine also plays the third host.
            string page = (await machines[0].Shell("cat /usr/share/doc/meshnet/docs/getting-started/first-network.md")).Output;
            List<string> printed = [];
            IEnumerable<string> blocks = page.Split("```").Where((_, index) => index % 2 == 1);
            foreach (string[] block in blocks.SkipWhile(block => !block.Contains("$ docker ", StringComparison.Ordinal)).Select(block => block.Split('\n')))
            {
                Machine host = machines[block[0].Contains("host=", StringComparison.Ordinal) ? 1 : 0];
                foreach (string command in block.Where(line => line.StartsWith("$ ", StringComparison.Ordinal)).Select(line => line[2..]))
                {
                    printed.Add(await Eventually.Prints(command, () => host.Shell(command), _ => true, TimeSpan.FromSeconds(30)));
                }
            }

            Assert.Contains("welcome", printed);
        }
        finally
        {
            Directory.Delete(work, recursive: true);
            _ = (await Machine.Script(Prefix, "down")).Output;
        }
    }

    [LongFact]
    public async Task Apt_and_dnf_accept_the_repositories_until_someone_else_changes_them()
    {
        await using SignedRepository repository = new();
        await repository.MakeKey(SignedRepository.Maintainer);
        _ = (await repository.Add(SignedRepository.Maintainer, packages.Deb)).Output;
        _ = (await repository.Add(SignedRepository.Maintainer, packages.Deb, packages.Rpm)).Output;
        using ThrowawaySystem system = new();

        _ = (await system.Run(repository.Root, $"{Clients}\n{Apt}; apt-get install -y meshnet; meshnet --version")).Output;
        Assert.Equal("meshnet", (await system.Run(repository.Root, Dnf)).Output);
        Assert.EndsWith("digests signatures OK", (await system.Run(repository.Root, "rpm --checksig /packages/yum/*/*.rpm")).Output, StringComparison.Ordinal);

        (await system.Run(repository.Root, $"sed -i s/Label:/Label:x/ /packages/apt/dists/stable/InRelease; {Apt}")).Complains("BADSIG");
        (await system.Run(repository.Root, $"sed -i 's/<revision>/&1/' /packages/yum/*/repodata/repomd.xml; {Dnf}")).Complains("signature");
    }

    [LongFact]
    public async Task A_repository_takes_no_other_key_and_no_broken_package()
    {
        await using SignedRepository repository = new();
        await repository.MakeKey(SignedRepository.Maintainer);
        await repository.MakeKey("other@meshnet.invalid");
        (await repository.Add("nobody@meshnet.invalid", packages.Deb)).Complains("GnuPG has no secret key 'nobody@meshnet.invalid'");
        (await repository.Add("meshnet.invalid", packages.Deb)).Complains("names several keys");
        (await repository.Add(SignedRepository.Maintainer, packages.Deb, "missing.rpm")).Complains("missing.rpm is not an rpm package");
        Assert.False(Directory.Exists(repository.Root));

        _ = (await repository.Add(SignedRepository.Maintainer, packages.Deb)).Output;
        (await repository.Add("other@meshnet.invalid", packages.Deb)).Complains("is signed with another key");
    }
}
