using MeshNet.Linux.Processes;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// Runs iptables, for rules in Docker's DOCKER-USER chain. Docker uses iptables too, and could not read the chain if another tool wrote to it. All our other
/// rules are in our own nftables tables.
/// </summary>
/// <param name="program">The program and its first arguments: iptables, ip6tables, or either behind nsenter.</param>
public sealed class IptablesCommand(params string[] program)
{
    /// <summary>Another program may hold the xtables lock for its whole run.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly string[] _program = program.Length > 0 ? program : ["iptables"];

    public string Name => _program[^1];

    /// <summary>The same program for IPv6, on the same namespace.</summary>
    public IptablesCommand ForIpv6() => new([.. _program.Select(word => word == "iptables" ? "ip6tables" : word)]);

    /// <summary>Runs iptables once, waiting for its lock. A failure is reported in the result.</summary>
    /// <exception cref="IOException">The program is not installed.</exception>
    /// <exception cref="TimeoutException">It did not end within 30 s.</exception>
    public CommandResult Run(params IEnumerable<string> arguments) =>
        Command.Run(_program[0], [.. _program.Skip(1), "-w", .. arguments], Timeout);

    /// <summary>True when the chain has the rule.</summary>
    public bool HasRule(string table, string chain, params IReadOnlyList<string> rule) =>
        Run(["-t", table, "-C", chain, .. rule]).IsSuccess;

    /// <summary>Puts the rule at the front of the chain unless the chain has it.</summary>
    /// <returns>True when it was put there.</returns>
    /// <exception cref="IOException">iptables refused, as for a chain that does not exist.</exception>
    public bool EnsureRule(string table, string chain, params IReadOnlyList<string> rule)
    {
        if (HasRule(table, chain, rule))
        {
            return false;
        }

        Require(["-t", table, "-I", chain, .. rule]);
        return true;
    }

    /// <summary>Removes every copy of the rule from the chain.</summary>
    /// <returns>True when it was there.</returns>
    public bool RemoveRule(string table, string chain, params IReadOnlyList<string> rule)
    {
        bool wasThere = false;
        // Bounds the loop: sixteen copies are more than any mistake produces.
        for (int copies = 0; copies < 16 && HasRule(table, chain, rule); copies++)
        {
            Require(["-t", table, "-D", chain, .. rule]);
            wasThere = true;
        }
        return wasThere;
    }

    /// <exception cref="IOException">iptables refused.</exception>
    public void Require(string[] arguments)
    {
        CommandResult result = Run(arguments);
        if (!result.IsSuccess)
        {
            throw new IOException($"{string.Join(' ', _program)} {string.Join(' ', arguments)}: {result.Error.Trim()}");
        }
    }
}
