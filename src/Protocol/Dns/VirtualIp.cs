namespace MeshNet.Protocol.Dns;

/// <summary>One address for all containers that share a name: each connection to it goes to one of them.</summary>
/// <param name="Containers">Addresses of those that are well, or of all where none is.</param>
public sealed record VirtualIp(uint Address, ImmutableArray<uint> Containers);
