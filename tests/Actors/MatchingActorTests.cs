using Akka.Event;

namespace MeshNet.Actors.Tests;

public sealed class MatchingActorTests : DeterministicTestKit
{
    private readonly List<string> _seen = [];

    [Fact]
    public void The_first_matching_handler_takes_a_message_and_the_rest_is_unhandled()
    {
        Sys.EventStream.Subscribe<UnhandledMessage>(TestActor);
        IActorRef actor = Sys.ActorOf(PropsFactory.Create(() => new Sorter(_seen)));

        Do(() => Array.ForEach<object>([1, 2, "a", 2.5], actor.Tell));

        Assert.Equal(["odd 1", "number 2", "text a"], _seen);
        Assert.Equal(2.5, ExpectMsg<UnhandledMessage>().Message);
    }

    [Fact]
    public void Become_replaces_all_handlers_from_the_next_message_on()
    {
        IActorRef actor = Sys.ActorOf(PropsFactory.Create(() => new Sorter(_seen)));

        Do(() => Array.ForEach<object>([true, 1, true], actor.Tell));

        Assert.Equal(["any 1", "any True"], _seen);
    }

    private sealed class Sorter : MatchingActor
    {
        public Sorter(List<string> seen)
        {
            Receive<int>(number => number % 2 == 1, number => seen.Add($"odd {number}"));
            Receive<int>(number => seen.Add($"number {number}"));
            Receive<bool>(_ => Become(() => ReceiveAny(message => seen.Add($"any {message}"))));
            Receive<IEnumerable<char>>(text => seen.Add($"text {text}"));
        }
    }
}
