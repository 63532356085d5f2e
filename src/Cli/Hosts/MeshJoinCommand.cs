using System.CommandLine;
using System.Diagnostics;
using MeshNet.Cli.Keys;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet join</c>.</summary>
internal static class MeshJoinCommand
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    public static Command Create(CliContext context)
    {
        Option<string> advertise = MeshCommands.Advertise();
        Option<string> external = MeshCommands.AdvertiseExternal();
        Option<string> replace = new("--replace")
        {
            Description = "This host's name or id before it was reinstalled: that member is removed, "
                + "as with 'node rm --assert-off'",
            DefaultValueFactory = _ => "",
        };
        Option<string?> wait = new("--wait")
        {
            Description = "Keep trying until the daemon runs and a member answers: for this long, such as 10m, or without a value for ever",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Argument<string[]> addresses = new("address") { Description = "Names or addresses of hosts; one member among them is enough", Arity = ArgumentArity.ZeroOrMore };
        Command command = new("join", "Join the mesh of another host; on a member, also look for hosts at these addresses") { advertise, external, replace, wait, addresses };
        TokenOptions token = TokenOptions.AddTo(command);
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            // In 'join --wait HOST' the parser takes the host for the option's value.
            string? value = parsed.GetValue(wait);
            bool isLimit = value is not null && Durations.Parse(value) is not null;
            TimeSpan limit = isLimit ? DurationOption.Parse(wait.Name, value!) : parsed.GetResult(wait) is null ? TimeSpan.Zero : TimeSpan.MaxValue;
            string hosts = string.Join(' ', (parsed.GetValue(addresses) ?? []).Prepend(isLimit ? null : value).OfType<string>());
            using DaemonClient daemon = context.Connect(parsed);
            bool needsToken = token.IsGiven(parsed) || !await IsMemberAsync(daemon, cancellation);
            string secret = needsToken ? await token.ReadAsync(parsed, Console.In, cancellation) : "";
            JoinCommand request = new(secret, hosts, parsed.GetValue(advertise)!, parsed.GetValue(replace)!, parsed.GetValue(external)!);
            Answer answer = await JoinAsync(daemon, request, limit, parsed.InvocationConfiguration.Error, cancellation);
            TextWriter output = parsed.InvocationConfiguration.Output;
            Array.ForEach(answer.Message.Split('\n'), output.WriteLine);
        }));
        return command;
    }

    private static async Task<Answer> JoinAsync(DaemonClient daemon, JoinCommand request, TimeSpan limit, TextWriter error, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        bool wasMember = false;
        string told = "";
        while (true)
        {
            try
            {
                return await daemon.PostAsync("/meshnet/join", request, RequestJson.Default.JoinCommand, cancellation);
            }
            catch (CliException failure) when (failure.IsTransient && !wasMember && Stopwatch.GetElapsedTime(began) < limit)
            {
                // A member gets one more try, which succeeds if it is in this mesh. Waiting cannot take it out of another.
                wasMember = await IsMemberAsync(daemon, cancellation);
                if (!wasMember)
                {
                    if (failure.Message != told)
                    {
                        told = failure.Message;
                        await error.WriteLineAsync($"meshnet: still trying: {told}", cancellation);
                    }

                    await Task.Delay(s_pause, cancellation);
                }
            }
        }
    }

    /// <summary>False also while the daemon does not answer.</summary>
    public static async Task<bool> IsMemberAsync(DaemonClient daemon, CancellationToken cancellation)
    {
        try
        {
            return await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation)
                is { NodeId.Length: > 0, State: not (HostState.Joining or HostState.Removed) };
        }
        catch (CliException failure) when (failure.IsTransient)
        {
            return false;
        }
    }
}
