using System.CommandLine;
using System.CommandLine.Parsing;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Cli.Keys;

/// <summary><c>meshnet token</c>: what lets another host in.</summary>
internal static class TokenCommands
{
    public static Command Create(CliContext context)
    {
        Option<bool> legacy = new("--legacy") { Description = "Print a token that is the mesh's key, and ends at the next removal" };
        Command command = new("token", "Print the command that adds another host")
        {
            context.Json,
            legacy,
            Generate(),
            Invite(context),
            List(context),
            Revoke(context),
            Post(context, "upgrade", "Switch a mesh from version 0.2.0 to tokens that only admit; ends its old token", "/meshnet/token/upgrade"),
            Post(context, "replace-secret", "Make this host's secret file the mesh's bootstrap secret, and revoke the former one", "/meshnet/secret/replace"),
            Post(context, "accept-secret", "Keep the bootstrap secret although removed hosts had it", "/meshnet/secret/accept"),
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.GetAsync(parsed.GetValue(legacy) ? "/meshnet/token/legacy" : "/meshnet/token", ModelJson.Default.Answer, cancellation);
            JoinLine line = LineOf(answer);
            context.Show(parsed, line, ModelJson.Default.JoinLine, output =>
                TerminalWriter.Unwrapped(output).WriteLine(line.Command));
            Array.ForEach(answer.Message.Split('\n')[1..], parsed.InvocationConfiguration.Error.WriteLine);
        }));
        return command;
    }

    private static Command Post(CliContext context, string name, string description, string path)
    {
        Command command = new(name, description);
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            parsed.InvocationConfiguration.Output.WriteLine((await daemon.PostAsync(path, cancellation)).Message);
        }));
        return command;
    }

    private static JoinLine LineOf(Answer answer) =>
        JoinLine.Parse(answer.Message.Split('\n')[0])
        ?? throw new CliException("the daemon's join command has another form than this meshnet expects: if it is another version, restart it");

    private static Command Invite(CliContext context)
    {
        Option<string> ttl = new("--ttl") { Description = "How long it is valid, such as 10m, 2h or 7d", DefaultValueFactory = _ => "1h" };
        Option<int> uses = new("--uses")
        {
            Description = "How many hosts may join with it",
            DefaultValueFactory = _ => 1,
            CustomParser = ParseUses,
        };
        Command command = new("create", "Print a join command with an invitation, which expires and does not contain the mesh's key") { ttl, uses, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            InvitationRequest request = new((int)DurationOption.Parse(ttl.Name, parsed.GetValue(ttl)!).TotalSeconds, parsed.GetValue(uses));
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync("/meshnet/invitations", request, RequestJson.Default.InvitationRequest, cancellation);
            JoinLine line = LineOf(answer);
            NewInvitation created = new(Invitation.Find(line.Token)!.Id, line.Token, line.Address, line.Command);
            context.Show(parsed, created, ModelJson.Default.NewInvitation, output =>
                TerminalWriter.Unwrapped(output).WriteLine(line.Command));
            Array.ForEach(answer.Message.Split('\n')[1..], parsed.InvocationConfiguration.Error.WriteLine);
        }));
        return command;
    }

    /// <summary>The parser's own message names a .NET type. The daemon checks the range.</summary>
    private static int ParseUses(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        if (!int.TryParse(text, CultureInfo.InvariantCulture, out int uses))
        {
            result.AddError(
                $"--uses takes a number from 1 to {IssuedInvitation.UsesMax}, not '{Printable.Shorten(text)}'");
        }

        return uses;
    }

    private static Command List(CliContext context)
    {
        Command command = new(
            "ls", "List this host's valid invitations, and the mesh's tokens, for which USED counts current members")
        {
            context.Json,
        };
        AllHosts hosts = AllHosts.AddTo(command);
        command.SetAction(CliContext.Run((parsed, cancellation) => hosts.ListAsync(context, parsed, "invitations", ModelJson.Default.InvitationRowArray, Print, cancellation)));
        return command;

        static void Print(TextWriter output, InvitationRow[] rows) => Table.Print(
            output,
            ["ID", "EXPIRES", "USED", "KIND"],
            rows.Select(row => new[]
            {
                row.Id,
                row.Expires == InvitationRow.Never ? "never" : row.Expires.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
                row.Uses == 0 ? $"{row.Used}" : $"{row.Used} of {row.Uses}",
                row.Issuer.Length == 0 ? row.Kind : $"{row.Kind} of {row.Issuer}",
            }));
    }

    private static Command Revoke(CliContext context)
    {
        Argument<string> id = new("id") { Description = "From 'token ls', or the token or invitation itself" };
        Command command = new("revoke", "Revoke a token, or an invitation that this host has issued") { id };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.DeleteAsync($"/meshnet/invitations/{Uri.EscapeDataString(IdOf(parsed.GetValue(id)!))}", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }

    /// <summary>Only an id goes to the daemon, which may log the request's path.</summary>
    private static string IdOf(string text)
    {
        try
        {
            AdmissionToken? token = JoinToken.IsComplete(text) ? AdmissionToken.Find(JoinToken.Parse(text).Secret) : null;
            return token?.Id ?? Invitation.Find(text)?.Id ?? (text.Length > 0 && text.All(char.IsAsciiHexDigit)
                ? text
                : throw new CliException("this is no token, invitation or id: see 'meshnet token ls'. A token that is the mesh's key is revoked by 'meshnet key rotate'"));
        }
        catch (FormatException damaged)
        {
            throw new CliException(damaged.Message);
        }
    }

    private static Command Generate()
    {
        Command command = new("generate", "Print a new secret for bootstrap.secret-file; needs no daemon and no mesh");
        command.SetAction(CliContext.Run((parsed, cancellation) =>
            parsed.InvocationConfiguration.Output.WriteLineAsync(SharedSecret.Generate(), cancellation)));
        return command;
    }
}
