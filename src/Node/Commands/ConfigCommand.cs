using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet config</c>: shows the effective settings, or validates a settings file.</summary>
public static class ConfigCommand
{
    public static Command Create(CliContext context)
    {
        const string Description = "Show this host's effective settings, and where each was set; with --all, those that differ between hosts";
        Command command = Showing(context, "config", Description);
        command.Add(Showing(context, "show", Description));
        command.Add(Checking());
        return command;
    }

    private static Command Showing(CliContext context, string name, string description)
    {
        Command command = new(name, description) { context.Json };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run((parsed, cancellation) =>
            hosts.AreAsked(parsed) ? CompareAsync(context, hosts, parsed, cancellation) : ShowAsync(context, parsed, cancellation)));
        return command;
    }

    private static Command Checking()
    {
        Argument<string> file = new("file")
        {
            Description = "The settings file, in HOCON",
            DefaultValueFactory = _ => SettingsLoader.DefaultFile,
        };
        Command command = new("check", "Validate a settings file and show what it changes; needs no daemon") { file };
        // On a thread of its own, so that Ctrl-C ends the command even while the file blocks, as a named pipe does.
        command.SetAction(CliContext.Run((parsed, cancellation) =>
            Task.Run(() => Check(parsed.GetValue(file)!, parsed.InvocationConfiguration.Output), cancellation).WaitAsync(cancellation)));
        return command;
    }

    private static void Check(string file, TextWriter output)
    {
        if (file == SettingsLoader.DefaultFile && !File.Exists(file))
        {
            output.WriteLine($"{file} does not exist: every setting has its default");
            return;
        }

        LoadedSettings loaded;
        try
        {
            loaded = SettingsLoader.LoadAll(file);
        }
        catch (HoconException error)
        {
            throw new CliException(error.Message);
        }

        string[][] changed =
        [
            .. loaded.Texts.Where(setting => setting.Value.From != WrittenSetting.Default)
                .Select(setting => new[] { setting.Key, setting.Value.Shown, setting.Value.From }),
        ];
        output.WriteLine(changed.Length == 0 ? $"{file} can be used, and changes nothing" : $"{file} can be used, and sets:");
        if (changed.Length > 0)
        {
            Table.Print(output, ["SETTING", "VALUE", "FROM"], changed);
        }
    }

    private static async Task ShowAsync(CliContext context, ParseResult parsed, CancellationToken cancellation)
    {
        using DaemonClient daemon = context.Connect(parsed);
        SettingRow[] settings = await daemon.GetAsync("/meshnet/config", ModelJson.Default.SettingRowArray, cancellation);
        context.Show(parsed, settings, ModelJson.Default.SettingRowArray, output => Table.Print(
            output, ["SETTING", "VALUE", "FROM"], settings.Select(setting => new[] { setting.Key, setting.Value, setting.From })));
    }

    private static async Task CompareAsync(CliContext context, AllHosts hosts, ParseResult parsed, CancellationToken cancellation)
    {
        ImmutableArray<HostReply<SettingRow[]>> replies = await hosts.ShowAsync(
            context, parsed, "config", null, ModelJson.Default.SettingRowArray, (_, _, _) => { }, cancellation);
        if (!parsed.GetValue(context.Json))
        {
            Print(parsed.InvocationConfiguration.Output, replies);
        }

        AllHosts.Evaluate(replies, _ => true);
    }

    private static void Print(TextWriter output, ImmutableArray<HostReply<SettingRow[]>> replies)
    {
        (string Host, SettingRow[] Settings)[] answers =
        [
            .. replies.Where(reply => reply.Answer is not null)
                .Select(reply => (reply.Host, reply.Answer!))
                .OrderBy(answer => answer.Host, StringComparer.Ordinal),
        ];
        string[][] differences =
        [
            .. from key in answers.SelectMany(answer => answer.Settings.Select(setting => setting.Key)).Distinct().Order(StringComparer.Ordinal)
               let values = answers.GroupBy(
                   answer => answer.Settings.FirstOrDefault(setting => setting.Key == key)?.Value ?? "(not known)", answer => answer.Host).ToArray()
               where values.Length > 1
               from value in values
               select new[] { key, value.Key, string.Join(", ", value) },
        ];
        if (differences.Length == 0)
        {
            output.WriteLine($"the settings are the same on {string.Join(", ", answers.Select(answer => answer.Host))}");
        }
        else
        {
            Table.Print(output, ["SETTING", "VALUE", "HOSTS"], differences);
        }
    }
}
