namespace MeshNet.Node.Contracts;

/// <summary>A container that has a policy.</summary>
/// <param name="LetsIn">Its allow rules, as written in the label <c>meshnet.allow</c>.</param>
/// <param name="DryRun">Denied packets are delivered anyway.</param>
/// <param name="Refused">Traffic denied within the last hour.</param>
public sealed record PolicyRow(string Network, string Container, ImmutableArray<string> LetsIn, bool DryRun, ImmutableArray<RefusedRow> Refused);

/// <param name="From">The sending container, or its MAC if it is gone.</param>
/// <param name="What">"tcp/5432", or "ping".</param>
public sealed record RefusedRow(string From, string What, long Packets);

/// <summary>Whether one container may connect to another.</summary>
/// <param name="Reason">The explanation and, if denied, the remedy.</param>
public sealed record PolicyAnswer(string Network, string From, string To, string Port, bool Allowed, string Reason);
