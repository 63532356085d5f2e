using System.Text.RegularExpressions;

namespace MeshNet.Architecture.Tests;

/// <summary>
/// A field that a hand-written equality forgets hides a change from the reconcilers. A record gets its equality from
/// the compiler, and holds its arrays as <c>ValueArray</c>.
/// </summary>
public sealed class Equalities
{
    private static readonly string[] s_wrapOneValue =
    [
        "ClusterSecret", "ContainerLabels", "LaterFields", "NameText", "PublicKey", "WireGuardKey", "WireGuardSecret",
    ];

    private static readonly string[] s_compareTheirEncoding =
        ["EndpointRecord", "EndpointView", "EpochRecord", "IngressRecord"];

    private static readonly string[] s_ignoreFields = ["GatewayLease", "WireGuardPeer"];
    private static readonly string[] s_holdDictionaries = ["LinkView", "MeasuredMtus", "PathsRecord"];

    [Fact]
    public void Only_the_known_types_write_their_own()
    {
        IEnumerable<string> found = Repository.Projects.SelectMany(Repository.Sources)
            .SelectMany(path => Regex.Matches(File.ReadAllText(path), @"bool Equals\((\w+)\?? other\)"))
            .Select(match => match.Groups[1].Value);

        Assert.Empty(
            found.Except([.. s_wrapOneValue, .. s_compareTheirEncoding, .. s_ignoreFields, .. s_holdDictionaries]));
    }
}
