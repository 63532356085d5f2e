namespace MeshNet.Protocol.Ingress;

/// <summary>The port of a service's container that accepts only some clients from outside the mesh.</summary>
/// <param name="Rules">The container's allow rules that apply to those clients.</param>
/// <param name="ContainerPort">The first of a range.</param>
public sealed record GuardedPort(ValueArray<AllowRule> Rules, ushort ContainerPort);
