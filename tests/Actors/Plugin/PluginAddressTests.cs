using MeshNet.Actors.Tests.Docker;

namespace MeshNet.Actors.Tests.Plugin;

public sealed class PluginAddressTests : PluginTestKit
{
    [Fact]
    public void An_address_is_asked_for_the_former_container_that_is_locked_because_it_starts()
    {
        MakeInside();
        Former('b', 'c', 'd');
        Engine.Details[Mesh.EngineId('b')] = Mesh.Details('b', "stopped", process: 0);
        Engine.Hold("inspect c");
        Ask(new RequestAddress("pool", null, ForGateway: false));
        ExpectMsg(Acknowledged.Instance);
        Assert.Equal(new RequestAddress("pool", null, ForGateway: false, Web), Questions<RequestAddress>().Single());
        Assert.Equal(new ForgetContainer(Mesh.EngineId('d')), Questions<ForgetContainer>().Single());
        Do(() => Engine.Release("inspect c"));
    }

    [Fact]
    public void An_address_is_asked_for_nobody_when_no_former_container_starts()
    {
        MakeInside();
        Former('b');
        Engine.Details[Mesh.EngineId('b')] = Mesh.Details('b', "stopped", process: 0);
        Ask(new RequestAddress("pool", null, ForGateway: false));
        ExpectMsg(Acknowledged.Instance);
        Assert.Equal(new RequestAddress("pool", null, ForGateway: false), Questions<RequestAddress>().Single());
    }

    [Theory]
    [InlineData("")]
    [InlineData("dc")]
    public void Of_several_that_start_none_is_guessed(string mounted)
    {
        MakeInside();
        Former('b', 'c', 'd');
        Engine.Away = true;
        Engine.Mounted.AddRange(mounted.Select(Mesh.EngineId));
        Assert.Equal("", Asker());
    }

    [Fact]
    public void At_a_boot_no_start_is_refused_and_the_starting_containers_share_their_addresses()
    {
        MakeInside();
        Former('b', 'c', 'd');
        Engine.Hold("inspect c");
        Engine.Hold("inspect d");
        Engine.Mounted.AddRange([Web, Mesh.EngineId('d')]);
        Assert.Equal("", Asker());
        Assert.Equal(Engine.Mounted, Questions<RequestAddress>().Single().Candidates);
    }

    [Fact]
    public void While_the_engines_api_is_shut_the_only_one_whose_file_system_is_mounted_asks()
    {
        MakeInside();
        Former([.. "0123456789abdefghijc"]);
        Engine.Hold("inspect c");
        Engine.Hold("network a");
        Engine.Mounted.Add(Web);
        Assert.Equal(Web, Asker());
    }

    [Theory]
    [InlineData("", false, false)]
    [InlineData("10.50.0.9", false, true)]
    [InlineData("", true, true)]
    public void A_new_container_that_starts_too_may_be_the_one_that_asks_unless_it_has_an_address(string fixedAddress, bool hasEndpoint, bool isExact)
    {
        MakeInside();
        Former('c');
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo") with { Attachments = hasEndpoint ? [new(EngineEndpoint, "", "new", "10.50.0.7")] : [] });
        Starting('c', "web");
        Starting('d', "new", fixedAddress);
        Assert.Equal(isExact ? Web : "", Asker());
    }

    [Fact]
    public void Successors_that_start_together_get_their_names_addresses_in_turn()
    {
        MakeInside();
        Answers[typeof(GetFormerContainers)] =
            _ => new FormerContainers([]) { EngineNetworkId = EngineDemo, Names = ["api", "web"] };
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo"));
        Starting('c', "web");
        Starting('d', "api");
        Engine.Containers[0] = Engine.Containers[0] with { IsNewOrRemoved = true };
        Engine.Containers[1] = Engine.Containers[1] with { IsNewOrRemoved = true };

        Ask(new RequestAddress("pool", null, ForGateway: false));
        Ask(new RequestAddress("pool", null, ForGateway: false));
        ExpectMsg(Acknowledged.Instance);
        ExpectMsg(Acknowledged.Instance);
        Assert.Equal([("", "web"), ("", "api")], Questions<RequestAddress>().Select(one => (one.Container, one.LikelyName)));
    }

    [Fact]
    public void An_engine_that_names_the_container_is_not_asked()
    {
        MakeInside();
        Answers[typeof(GetFormerContainers)] = asked =>
            new FormerContainers([Mesh.EngineId('b'), Web]) { Named = ((GetFormerContainers)asked).Name == "web" ? Web : "" };
        Assert.Equal(Web, Asker("web"));
        Assert.Empty(Engine.Calls);
    }

    [Fact]
    public void A_named_container_that_was_renamed_is_looked_up()
    {
        MakeInside();
        Former('b', 'c');
        Starting('b', "db");
        Starting('c', "renamed");
        Assert.Equal(Web, Asker("renamed"));
    }

    [Theory]
    [InlineData(0x0A320009u, false)]
    [InlineData(null, true)]
    public void An_address_that_is_given_and_a_gateways_need_no_container(uint? address, bool forGateway)
    {
        MakeInside();
        Former('b');
        Ask(new RequestAddress("pool", address, forGateway));
        ExpectMsg(Acknowledged.Instance);
        Assert.Equal([new RequestAddress("pool", address, forGateway)], Asked);
    }

    private void Former(params char[] containers) =>
        Answers[typeof(GetFormerContainers)] = _ => new FormerContainers([.. containers.Select(Mesh.EngineId)]) { EngineNetworkId = EngineDemo };

    private void Starting(char id, string name, string fixedAddress = "")
    {
        Engine.Containers.Add(Mesh.Container(id, name, running: false) with { References = [new("demo", "") { FixedAddress = fixedAddress }] });
        Engine.Hold($"inspect {id}");
    }

    private string Asker(string name = "")
    {
        Ask(new RequestAddress("pool", null, ForGateway: false) { Name = name });
        ExpectMsg(Acknowledged.Instance);
        return Questions<RequestAddress>().Single().Container;
    }
}
