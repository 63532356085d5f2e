using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Tests.Dns;

internal static class ReadNames
{
    public static bool TryReadName(this ref DnsReader reader, out string name)
    {
        char[] text = new char[DnsName.CharactersMax];
        bool isRead = reader.TryReadName(text, out int characters);
        name = new(text, 0, characters);
        return isRead;
    }
}
