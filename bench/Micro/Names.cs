using BenchmarkDotNet.Attributes;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Micro;

/// <summary>A container asks for another by name: the datagram read, looked up and answered.</summary>
[MemoryDiagnoser]
public class Names
{
    private static readonly TimeSpan s_timeToLive = TimeSpan.FromSeconds(5);

    private readonly byte[] _query = new byte[64];
    private readonly byte[] _reply = new byte[DnsQuery.DatagramBytesMax];
    private readonly char[] _name = new char[DnsName.CharactersMax];
    private NameTable _table = NameTable.Empty;
    private int _queryBytes;

    [Params(10, 5000)]
    public int Containers { get; set; }

    [GlobalSetup]
    public void Fill()
    {
        ImmutableSortedDictionary<string, string> none = ImmutableSortedDictionary<string, string>.Empty;
        NetworkRecord record = new("demo", 1, new Block(0x0A000000, 16), 0x0A000001, 1, 0, Internal: false, FromPool: false, none, none);
        NetworkView network = new(Entries.Network, record, Entries.Owner, Closing: false, NameLoses: false, EndpointTable.Evaluate(
            Enumerable.Range(1, Containers).Select(number => new EndpointView(new EndpointId((ulong)number), Entries.Owner, Entries.Record(number)))));
        _table = new NameTable([new NetworkNames(network)]);

        new DnsHeader(1, DnsHeader.RecursionDesiredFlag, 1, 0, 0, 0).Write(_query);
        DnsName.TryWrite("web7", _query.AsSpan(DnsHeader.Bytes), out int nameBytes);
        _queryBytes = DnsHeader.Bytes + nameBytes + 4;
        _query[_queryBytes - 3] = (byte)DnsType.A;
        _query[_queryBytes - 1] = (byte)DnsClass.Internet;
    }

    [Benchmark]
    public int Answer()
    {
        ReadOnlySpan<byte> message = _query.AsSpan(0, _queryBytes);
        DnsQuery.Read(message, _name, out DnsQuery query);
        return DnsReplyWriter.Write(message, query, _table.Find(query.Question), s_timeToLive, DnsQuery.DatagramBytesMin, _reply);
    }
}
