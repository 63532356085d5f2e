namespace MeshNet.Messages;

/// <summary><c>meshnet service use</c> and <c>forget</c>. Answer: <see cref="ServiceChosen"/>.</summary>
/// <inheritdoc cref="ServiceChoice"/>
public sealed record ChooseService(string Service, ServiceUse Use, NodeId Host = default) : IMeshRequest;

/// <param name="Unaware">The members that have not confirmed the choice.</param>
public sealed record ServiceChosen(ServiceChoice Choice, ImmutableArray<NodeId> Unaware);

/// <summary>Takes this host or some of its containers out of rotation. Answer: <see cref="Acknowledged"/>.</summary>
/// <param name="Containers">Their ids; none for the whole host.</param>
/// <param name="ForShutdown">The host resumes by itself once its daemon and Docker have started again.</param>
public sealed record Drain(ValueArray<string> Containers, bool ForShutdown = false) : IMeshRequest;

/// <summary>Undoes a <see cref="Drain"/>. Answer: <see cref="Acknowledged"/>.</summary>
/// <inheritdoc cref="Drain"/>
public sealed record Resume(ValueArray<string> Containers) : IMeshRequest;
