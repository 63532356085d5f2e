namespace MeshNet.Messages;

/// <summary>To the DNS actor, after the join hooks. Answer: <see cref="Acknowledged"/>, once DNS is served.</summary>
public sealed record ServeSandbox(EndpointId Endpoint);

/// <summary>To the DNS actor: the <c>--link</c> aliases that resolve in an endpoint's sandbox. There is no answer.</summary>
public sealed record LinkNames(EndpointId Endpoint, ImmutableArray<NameLink> Links);

/// <param name="Alias">The name that the linking container queries.</param>
/// <param name="Name">The container that it resolves to.</param>
public readonly record struct NameLink(string Alias, string Name);

/// <summary>To the DNS actor: stop before the endpoint is deleted. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReleaseSandbox(EndpointId Endpoint);
