using MeshNet.Actors.Docker.Labels;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>Which labels are reported if a container has them from its image.</summary>
public sealed class ImageLabelTests
{
    private static readonly NetworkRecord Demo = Mesh.Network(Mesh.Net(7), "demo").Record;

    [Theory]
    [InlineData("meshnet.ingress", "80", true)]
    [InlineData("meshnet.publish", "80:80", true)]
    [InlineData("meshnet.service", "db", true)]
    [InlineData("meshnet.alias", "db", true)]
    [InlineData("meshnet.ingress", " ", false)]
    [InlineData("meshnet.egress", "none", false)]
    [InlineData("meshnet.allow", "80", false)]
    public void A_label_counts_if_it_opens_something(string label, string value, bool opens)
    {
        string[] found = [.. LabelChecks.Loosening(Mesh.Labels(("meshnet.network", "demo"), (label, value)), Demo)];

        Assert.Contains("meshnet.network", found);
        Assert.Equal(opens, found.Contains(label));
    }
}
