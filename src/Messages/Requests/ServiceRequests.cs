namespace MeshNet.Messages;

/// <summary><c>meshnet service use</c> and <c>forget</c>. Answer: <see cref="ServiceChosen"/>.</summary>
/// <inheritdoc cref="ServiceChoice"/>
public sealed record ChooseService(string Service, ServiceUse Use, NodeId Host = default) : IMeshRequest;

/// <param name="Unaware">The members that have not confirmed the choice.</param>
public sealed record ServiceChosen(ServiceChoice Choice, ImmutableArray<NodeId> Unaware);
