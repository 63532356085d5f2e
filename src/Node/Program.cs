using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Cli.Keys;
using MeshNet.Node;
using MeshNet.Node.Commands;

TokenOptions.HideFromProcessList(args);
ParseResult asked = CommandTree.Create().Parse(args);
if (UsageErrors.Report(asked, Console.Error))
{
    return 1;
}

return ResetCommand.IsAsked(asked) || ImportCommand.MovesOverlay(asked)
    ? await DetachedProcess.RunAsync(asked, args)
    : await asked.InvokeAsync(NodeCommand.Invocation(asked));
