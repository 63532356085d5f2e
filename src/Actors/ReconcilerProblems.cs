using System.Runtime.CompilerServices;

namespace MeshNet.Actors;

/// <summary>What every <see cref="Reconciler{TDesired}"/> reports.</summary>
public static class ReconcilerProblems
{
    public static readonly ProblemType<(string part, string error)> KernelError = new("kernel-error", Severity.Critical, "{part}: {error}", Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(2),
        Help = "A link, route, table entry or firewall rule could not be set up. The daemon retries until the cause, which the message names, is gone. "
            + "If nftables refuses rules, check `libnftables1`; without the VXLAN port's firewall, non-members can inject packets. If an overlay fails, another "
            + "program often holds the VXLAN port: `ss -lun sport = :7948`. If WireGuard fails, nothing is sent in clear. Direct mode needs `CONFIG_NFT_FWD_NETDEV`.",
    };

    public static readonly ProblemType<string> Stalled = new(
        DaemonFault.TaskFailed,
        "{part}: a kernel operation hangs", Remedy.Fix("systemctl restart meshnet"))
    {
        Delay = TimeSpan.FromSeconds(25),
    };
}

/// <summary>The kernel objects repaired since the daemon started, by <see cref="ReconcilerOptions.Part"/>. Thread-safe.</summary>
public sealed class RepairCounters
{
    public const string Networks = "networks", Guard = "guard", Gateway = "gateway";

    private static readonly ConditionalWeakTable<ActorSystem, RepairCounters> s_counters = [];

    private readonly Lock _lock = new();

    /// <summary>Overlays come and go, but their counter is there from the start.</summary>
    public ImmutableSortedDictionary<string, long> ByPart { get; private set; } = ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal).Add(Networks, 0);

    public static RepairCounters Of(ActorSystem system) => s_counters.GetValue(system, _ => new());

    public void Add(string part, long repairs)
    {
        lock (_lock)
        {
            ByPart = ByPart.SetItem(part, ByPart.GetValueOrDefault(part) + repairs);
        }
    }
}
