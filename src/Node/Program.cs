using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Cli.Keys;
using MeshNet.Node;
using MeshNet.Node.Commands;

TokenOptions.HideFromProcessList(args);
ParseResult asked = CommandTree.Create().Parse(args);
return UsageErrors.Report(asked, Console.Error)
    ? 1
    : await asked.InvokeAsync(NodeCommand.Invocation(asked)).ConfigureAwait(false);
