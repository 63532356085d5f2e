using MeshNet.Actors.Paths;

namespace MeshNet.Simulation.Adapters;

/// <summary>Nobody runs doctor or trace in the simulator.</summary>
internal sealed class QuietPortProbe : IPortProbe
{
    public IDisposable Listen(Action<IPAddress, ulong> heard) => throw new NotSupportedException("no port is tested in the simulator");

    public void Send(IPAddress to, ulong trial, IPAddress? from) => throw new NotSupportedException("no port is tested in the simulator");
}
