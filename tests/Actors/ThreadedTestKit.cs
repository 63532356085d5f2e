using Akka.TestKit.Xunit2;

namespace MeshNet.Actors.Tests;

/// <summary>Tests of actors on real threads. As in the daemon, the replicated state and the packets each have their own.</summary>
public abstract class ThreadedTestKit() : TestKit(
    string.Join('\n', from id in new[] { Dispatchers.State, Dispatchers.Packets } select $"{id} {{ type = PinnedDispatcher, executor = fork-join-executor }}"));
