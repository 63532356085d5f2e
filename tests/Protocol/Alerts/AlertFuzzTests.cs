using System.Text;
using MeshNet.Protocol.Alerts;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Services;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Alerts;

public sealed class AlertFuzzTests
{
    [Fact]
    public void Damaged_attributes_are_ignored_or_can_be_written_again()
    {
        foreach (System.Random random in Fuzz.Rounds())
        {
            PostedAlerts posted = PostedAlerts.Parse(Damage(random, "7\nno-path a\nhost-unreachable b"u8));
            Assert.Equal(posted, PostedAlerts.Parse($"{posted}"));
            ValueArray<ValueArray<string>> reporters = posted.WithReporters(Damage(random, "7\na\tb\n"u8)).Reporters;
            Assert.True(reporters.IsEmpty || reporters.Length == posted.Open.Length);
            if (CrashedContainer.Parse(Damage(random, "abc\tweb1\t137\tdemo\tweb"u8)) is { } crashed)
            {
                Assert.Equal(crashed.ExitCode, CrashedContainer.Parse($"{crashed}")?.ExitCode);
            }

            if (CrashLoop.Parse(Damage(random, "abc\t137\t90"u8)) is { } loop)
            {
                Assert.Equal(loop, CrashLoop.Parse(CrashLoop.Describe([loop])));
            }
        }
    }

    private static string Damage(System.Random random, ReadOnlySpan<byte> text) =>
        Encoding.UTF8.GetString(Fuzz.Damage(random, text));
}
