namespace MeshNet.Node.Contracts;

/// <summary>A container of one host that does not let in everything.</summary>
/// <param name="LetsIn">Its rules, as the label <c>meshnet.allow</c> has them.</param>
/// <param name="DryRun">What it does not let in comes in all the same.</param>
/// <param name="Refused">What it has not let in within the last hour.</param>
public sealed record PolicyRow(string Network, string Container, ImmutableArray<string> LetsIn, bool DryRun, ImmutableArray<RefusedRow> Refused);

/// <param name="From">The container that sent it, or its MAC where that is gone.</param>
/// <param name="What">"tcp/5432", or "ping".</param>
public sealed record RefusedRow(string From, string What, long Packets);

/// <summary>Whether one container may connect to another.</summary>
/// <param name="Reason">Why, or why not and what to do, as a sentence.</param>
public sealed record PolicyAnswer(string Network, string From, string To, string Port, bool Allowed, string Reason);
