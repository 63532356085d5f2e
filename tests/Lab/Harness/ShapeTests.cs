namespace MeshNet.Lab.Tests;

[BothShapes]
public sealed class ShapeTests
{
    [Fact]
    public void A_test_gets_one_interface_by_its_spelling() =>
        Assert.Contains("single-interface=true", BothShapesAttribute.Deal([]));

    [Fact]
    public void A_test_gets_two_interfaces_by_its_spelling() => Assert.Empty(BothShapesAttribute.Deal([]));
}
