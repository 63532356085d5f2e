using System.CommandLine;
using MeshNet.Node.Bootstrap;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Cli;

/// <summary><c>meshnet token</c>: what lets another host in.</summary>
internal static class TokenCommands
{
    public static Command Create(CliContext context)
    {
        Command command = new("token", "Print the command that adds another host") { context.Json, Generate() };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            JoinLine line = LineOf(await daemon.GetAsync("/meshnet/token", ModelJson.Default.Answer, cancellation).ConfigureAwait(false));
            context.Show(parsed, line, ModelJson.Default.JoinLine, output => output.WriteLine(line.Command));
        }));
        return command;
    }

    private static JoinLine LineOf(Answer answer) =>
        JoinLine.Parse(answer.Message) ?? throw new CliException("the daemon's join command has another form than this meshnet expects: if it is another version, restart it");

    private static Command Generate()
    {
        Command command = new("generate", "Print a new secret for bootstrap.secret-file; needs no daemon and no mesh");
        command.SetAction(CliContext.Run((parsed, _) => parsed.InvocationConfiguration.Output.WriteLineAsync(SecretFile.Generate())));
        return command;
    }
}
