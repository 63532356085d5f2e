namespace MeshNet.Dns;

/// <summary>A resolver to which queries can be forwarded.</summary>
internal interface IForwarder
{
    /// <summary>Forwards the query unchanged, over the same transport. Null if there is no resolver or it did not answer.</summary>
    /// <exception cref="OperationCanceledException">The query was cancelled.</exception>
    Task<byte[]?> AskAsync(byte[] query, DnsTransport transport, CancellationToken cancellation);
}
