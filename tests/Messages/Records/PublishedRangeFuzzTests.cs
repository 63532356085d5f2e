using System.Text;
using MeshNet.Testing;

namespace MeshNet.Messages.Tests.Records;

public sealed class PublishedRangeFuzzTests
{
    [Fact]
    public void What_is_read_of_a_damaged_label_can_be_written_again()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            byte[] damaged = Fuzz.Damage(random, "0.0.0.0 8000-8001/tcp 80,[::1] 53/udp 65535"u8);
            string written = PublishedRange.Describe(PublishedRange.Parse(Encoding.UTF8.GetString(damaged)));
            Assert.Equal(written, PublishedRange.Describe(PublishedRange.Parse(written)));
        }
    }
}
