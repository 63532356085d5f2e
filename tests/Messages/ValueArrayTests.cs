namespace MeshNet.Messages.Tests;

public sealed class ValueArrayTests
{
    [Fact]
    public void Records_with_equal_items_are_equal()
    {
        Plan first = new([IPAddress.Parse("10.0.0.1")]);
        Plan second = new([IPAddress.Parse("10.0.0.1")]);

        Assert.True(first == second);
        Assert.Equal(first.GetHashCode(), second.GetHashCode());
    }

    [Fact]
    public void Order_and_length_count()
    {
        Plan plan = new([IPAddress.Any, IPAddress.Loopback]);

        Assert.False(plan == new Plan([IPAddress.Loopback, IPAddress.Any]));
        Assert.False(plan == new Plan([IPAddress.Any]));
    }

    [Fact]
    public void The_default_is_empty() => Assert.True(new Plan(Hosts: default) == new Plan([]));

    private sealed record Plan(ValueArray<IPAddress> Hosts);
}
