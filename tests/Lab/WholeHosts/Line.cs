namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>One command of a plan. The run and the printed reproduction use the same text.</summary>
/// <param name="Host">Null for a command at the top of the checkout.</param>
internal sealed record Line(int? Host, string Text, bool MustFail = false)
{
    public static Line Lab(string script) => new(null, $"lab/{script}");

    public override string ToString() => (MustFail ? "! " : "") + (Host is null ? Text : $"lab/exec {Host} {Text}");
}
