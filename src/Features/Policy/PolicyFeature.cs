using System.Security.Cryptography;
using System.Text;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Policy;
using MeshNet.Cli.Policy;
using MeshNet.Daemon.Control;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Policy;

public static class PolicyFeature
{
    /// <summary>The driver's actor enforces policies. This feature records, shows and explains them.</summary>
    public static readonly Feature Reports = new(Open, new ProblemFeature("Policies", [.. PolicyProblems.All]))
    {
        Question = new(MeshPolicy.Actor, parts => parts.Of<ConnectionsActor>(), new GetConnectionHistory(false)),
        Metrics = Observe,
        Service = mesh => new MeshPolicy(mesh),
        Routes = control => new PolicyApi(control),
        Trace = new OutsideTrace(),
        Commands = (root, context) => root.Add(PolicyCommands.Create(context)),
    };

    private const string Refused = "meshnet.egress.refused_packets";

    /// <summary>Lazy, because every command initialises this class, and random numbers need OpenSSL.</summary>
    private static readonly Lazy<byte[]> s_pseudonymKey = new(() => RandomNumberGenerator.GetBytes(32));

    private static FeatureActor Open(HostResources host) =>
        ConnectionsActor.Feature(new PolicyCounters(host.Overlays), host.Settings.Driver.IsPolicyDryRun);

    private static void Observe(FigureReader read)
    {
        read.AllowSeries(FigureReader.PeerSeriesMax, Refused);
        read.Counter(
            Refused,
            "Packets that a container's egress list refused. A series ends an hour after its last packet. Without a "
                + "credential, the destination is a pseudonym.",
            ReadRefused);
    }

    private static Values ReadRefused(Figures now)
    {
        IEnumerable<ConnectionRecord> refusals =
            (now.Told?.Of<RecordedConnections>()?.Refusals(ConnectionDirection.Outbound) ?? [])
            .GroupBy(one => one.Owner.Name)
            .SelectMany(same => same.Take(PolicyReport.RefusalsMax));
        return Values.Of(refusals, one => new()
        {
            { one.Count, "container", one.Owner.Name, "destination", Destination(one), "port", one.What },
        });

        string Destination(ConnectionRecord one) => now.WithholdsPrivate ? PseudonymOf(one.Peer) : one.Peer;
    }

    /// <summary>Each destination keeps a series of its own: a sum would fall when one ends, as after a reset.</summary>
    private static string PseudonymOf(string peer)
    {
        byte[] hash = HMACSHA256.HashData(s_pseudonymKey.Value, Encoding.UTF8.GetBytes(peer));
        return $"hidden-{Convert.ToHexStringLower(hash, 0, 4)}";
    }
}
