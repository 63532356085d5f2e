namespace MeshNet.Protocol;

/// <summary>
/// In a small mesh every member reacts to an event at once, which is fastest. In a larger one that work would grow with the square of the size, so a random sample of
/// about this many members does it.
/// </summary>
public static class SmallMesh
{
    public const int MembersMax = 16;

    /// <summary>Whether this node is in the sample, when so many events happen among so many members.</summary>
    public static bool Draws(IRandomSource random, int members, int events = 1) => members <= MembersMax * events || random.Next(members) < MembersMax * events;
}
