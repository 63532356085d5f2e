namespace MeshNet.Lab.Tests.Documents;

/// <summary>Does on the hosts of a lab what a block says, and fails where a reader would stumble.</summary>
internal sealed class BlockRunner(DockerLab lab)
{
    private const string Prompt = "$ ";

    /// <summary>How documents write the mesh's token.</summary>
    private const string AnyToken = "MNET1-…";

    /// <summary>What a lab host lacks of a real one: it has root only, and no systemd.</summary>
    private const string Prelude = """
        cd /root
        sudo() { "$@"; }
        systemctl() {
          case $* in *wg-quick@*)
            unit=$*
            case $1 in restart | disable) wg-quick down "${unit#*@}" ;; esac
            case $1 in restart | enable) wg-quick up "${unit#*@}" >/run/lab/wg-quick.log 2>&1 </dev/null ;; esac
            return ;;
          esac
          case $1 in stop | restart | disable)
            kill "$(cat /run/lab/meshnet.pid)"
            while kill -0 "$(cat /run/lab/meshnet.pid)" 2>/dev/null; do sleep 0.05; done ;;
          esac
          case $1 in start | restart | enable)
            if kill -0 "$(cat /run/lab/meshnet.pid)" 2>/dev/null; then return; fi
            setsid meshnet node >>/run/lab/meshnet.log 2>&1 </dev/null &
            echo $! >/run/lab/meshnet.pid
            until curl -sfo /dev/null -X POST --unix-socket /run/docker/plugins/meshnet.sock http://meshnet/Plugin.Activate; do sleep 0.05; done ;;
          esac
        }

        """;

    /// <summary>The standard output of the commands so far.</summary>
    public string Printed { get; private set; } = "";

    public async Task Run(Block block)
    {
        string text = block.Text.Contains(AnyToken, StringComparison.Ordinal)
            ? block.Text.Replace(AnyToken, await Token(), StringComparison.Ordinal)
            : block.Text;
        foreach (LabHost host in HostsOf(block))
        {
            if (block.Marks.TryGetValue("file", out string? file))
            {
                _ = (await Shell(host, $"mkdir -p $(dirname {file}); cat >{file}", text)).Output;
            }
            else
            {
                await Run(block, host, text);
            }
        }
    }

    private Task Run(Block block, LabHost host, string text) => block.Language switch
    {
        "sh" when text == "sudo reboot" => Reboot(host),
        "sh" when text == "lab/crash" => Script("crash", host),
        "sh" => Succeeds(block, () => Shell(host, text)),
        "console" => Prints(block, host, text),
        "hocon" => Succeeds(block, () => Shell(host, "cat >check.conf; meshnet config check check.conf", text)),
        "nft" => Succeeds(block, () => Shell(host, "nft --check --file -", text)),
        _ => throw new InvalidOperationException($"{block.Place}: nobody knows how to run '{block.Language}' (see DocsTests)"),
    };

    private async Task Reboot(LabHost host)
    {
        // As in the unit, connections that outlast the drain do not stop the reboot.
        CommandResult drain = await host.MeshNet("node", "drain", "--shutdown", "--timeout", "30s");
        Assert.StartsWith("draining ", drain.Stdout, StringComparison.Ordinal);
        await Script("stop", host, LabHost.DockerDaemon);
        await Script("crash", host);
        await Script("boot", host);
    }

    private async Task Script(string name, LabHost host, params string[] arguments) =>
        _ = (await lab.Script(name, [$"{host.Number}", .. arguments])).Output;

    private Task Succeeds(Block block, Func<Task<CommandResult>> command) => Becomes(block, command, result => result.Ok);

    /// <summary>Each command behind a prompt, with what is shown below it.</summary>
    private async Task Prints(Block block, LabHost host, string text)
    {
        foreach (string part in $"\n{text.Replace("\\\n", "", StringComparison.Ordinal)}".Split($"\n{Prompt}").Skip(1))
        {
            string[] lines = part.Split('\n', 2);
            string shown = lines.ElementAtOrDefault(1) ?? "";
            string command = block.Marks.ContainsKey("terminal") ? OnTerminal(lines[0]) : $"{{ {lines[0]}\n}} 2>&1";
            await Becomes(block, () => Shell(host, command), result => ShownOutput.Resembles(shown, result.Stdout));
        }
    }

    /// <summary>On a dumb terminal, .NET prints no escape codes.</summary>
    private static string OnTerminal(string command) =>
        $"TERM=dumb script -qec 'stty cols 100; {command.Replace("'", @"'\''", StringComparison.Ordinal)}' /dev/null";

    private static async Task<CommandResult> Shell(LabHost host, string script, string input = "") =>
        await host.Exec(Command.DefaultTimeout, ["sh", "-ec", Prelude + script], input) with { Command = script };

    private async Task Becomes(Block block, Func<Task<CommandResult>> command, Func<CommandResult, bool> isAsShown)
    {
        TimeSpan within = block.Marks.TryGetValue("within", out string? seconds)
            ? TimeSpan.FromSeconds(int.Parse(seconds.TrimEnd('s'), CultureInfo.InvariantCulture))
            : TimeSpan.Zero;
        (CommandResult result, _) =
            await Eventually.Becomes($"{block.Place} is as the document says", command, isAsShown, within);
        Printed += result.Stdout;
    }

    private IEnumerable<LabHost> HostsOf(Block block) => block.Marks.GetValueOrDefault("host", "1") switch
    {
        "all" => lab.Hosts,
        string numbers => numbers.Split(',').Select(number => lab.Hosts[int.Parse(number, CultureInfo.InvariantCulture) - 1]),
    };

    private async Task<string> Token()
    {
        foreach (LabHost host in lab.Hosts)
        {
            if (await host.MeshNet("token") is { Ok: true } printed)
            {
                return printed.Output.Split(' ')[1];
            }
        }
        throw new InvalidOperationException("no host is in a mesh that has a token");
    }
}
