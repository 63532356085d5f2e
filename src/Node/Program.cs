using System.CommandLine;
using MeshNet.Node.Cli;
using MeshNet.Node.Cli.Daemon;
using MeshNet.Node.Cli.Keys;

TokenOptions.HideFromProcessList(args);
ParseResult asked = CommandTree.Create().Parse(args);
return await asked.InvokeAsync(NodeCommand.Invocation(asked)).ConfigureAwait(false);
