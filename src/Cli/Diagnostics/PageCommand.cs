using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Diagnostics;

/// <summary><c>meshnet page</c>: the web page's address, with the key to its private records.</summary>
public static class PageCommand
{
    public static Command Create(CliContext context)
    {
        Option<bool> renew = new("--renew") { Description = "Make a new link, and revoke the earlier ones" };
        Command command = new("page", "Print a link to the web page that also shows connections and lookups")
        {
            renew,
            context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            string route = parsed.GetValue(renew) ? "/meshnet/page-link/renew" : "/meshnet/page-link";
            Answer link = await daemon.PostAsync(route, cancellation);
            context.Show(parsed, link, ModelJson.Default.Answer, output =>
                TerminalWriter.Unwrapped(output).WriteLine(link.Message));
        }));
        return command;
    }
}
