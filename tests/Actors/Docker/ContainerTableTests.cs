using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

public sealed class ContainerTableTests
{
    private static readonly EngineContainer Web = new("c1", "web", Running: false, "none", ImmutableSortedDictionary<string, string>.Empty, []);

    [Fact]
    public void A_listing_that_began_before_a_container_was_created_does_not_drop_it()
    {
        ContainerTable table = ContainerTable.Empty.CreatedOrRenamed(Web.Id, At(2)).LookedUp(Web.Id, Web, At(2)).Listed([], At(1));

        Assert.Same(Web, table.FindCurrent(Web.Id));
        Assert.Empty(table.Listed([], At(3)).ById);
    }

    [Fact]
    public void A_listing_that_began_before_a_container_stopped_does_not_make_it_run_again()
    {
        EngineContainer running = Web with { Running = true };
        ContainerTable table = ContainerTable.Empty.Listed([running], At(0)).LookedUp(Web.Id, Web, At(2));

        Assert.Same(Web, table.Listed([running], At(1)).FindCurrent(Web.Id));
    }

    [Fact]
    public void Neither_a_late_listing_nor_a_late_lookup_brings_back_a_removed_container()
    {
        ContainerTable table = ContainerTable.Empty.Listed([Web], At(0)).Removed(Web.Id, At(2));

        Assert.Empty(table.Listed([Web], At(1)).ById);
        Assert.Empty(table.LookedUp(Web.Id, Web, At(1)).ById);
        Assert.Empty(table.Listed([], At(3)).LookedUp(Web.Id, Web, At(1)).ById);
    }

    [Fact]
    public void A_renamed_container_stays_in_the_table_but_is_not_current_until_its_new_name_is_known()
    {
        EngineContainer renamed = Web with { Name = "shop" };
        ContainerTable table = ContainerTable.Empty.Listed([Web], At(0)).CreatedOrRenamed(Web.Id, At(2)).LookedUp(Web.Id, Web, At(1)).Listed([Web], At(1));

        Assert.Single(table.ById);
        Assert.Null(table.FindCurrent(Web.Id));
        Assert.Same(renamed, table.LookedUp(Web.Id, renamed, At(2)).FindCurrent(Web.Id));
        Assert.Same(renamed, table.Listed([renamed], At(3)).FindCurrent(Web.Id));
    }

    [Fact]
    public void A_container_that_is_renamed_during_the_first_listing_is_in_the_table() =>
        Assert.Single(ContainerTable.Empty.CreatedOrRenamed(Web.Id, At(2)).Listed([Web], At(1)).ById);

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
}
