namespace MeshNet.Actors.Driver;

/// <summary>Builds a network's per-object status from its snapshot.</summary>
internal static class NetworkStatusBuilder
{
    public static NetworkStatus Build(NetworkSnapshot snapshot, MeshView? view)
    {
        NetworkView? network = view?.Networks.GetValueOrDefault(snapshot.Network);
        List<ObjectStatus> objects = [Overlay(snapshot)];
        if (network is not null)
        {
            ILookup<string, string> faults = snapshot.Faults.ToLookup(fault => fault.Key, fault => fault.Message);
            objects.AddRange(network.Endpoints.Values.Select(endpoint => Endpoint(snapshot, faults, endpoint, network.Record.TextOf(endpoint.Address))));
        }

        objects.AddRange(snapshot.UnknownPorts.Select(port => new ObjectStatus(
            $"link {port}",
            ObjectState.Pending,
            "a container uses it, but meshnet knows no endpoint for it, so it is left alone: restart that container")));
        return new(
            snapshot.Network,
            network?.Record.Name ?? snapshot.Plan?.Name ?? "",
            network?.Record.Vni ?? snapshot.Plan?.Vni ?? 0,
            snapshot.Plan?.Mtu ?? 0,
            [.. objects],
            snapshot.Counters,
            snapshot.LastRepair)
        {
            Direct = snapshot.Plan?.Direct,
            FastPathError = snapshot.Plan is null ? null : snapshot.FastPathError,
        };
    }

    private static ObjectStatus Overlay(NetworkSnapshot snapshot)
    {
        string[] messages = [.. snapshot.Faults.Where(fault => fault.Object == KernelObject.Overlay).Select(fault => fault.Message)];
        return messages.Length > 0 ? new("overlay", ObjectState.Error, string.Join("; ", messages))
            : snapshot.Plan is null ? new("overlay", ObjectState.Pending, snapshot.Error)
            : new("overlay", ObjectState.Done);
    }

    private static ObjectStatus Endpoint(NetworkSnapshot snapshot, ILookup<string, string> faults, EndpointView endpoint, string address)
    {
        string name = $"endpoint {endpoint.Title} {address}";
        string[] keys = [OverlayLinks.NameOf(endpoint.Id), address, endpoint.Mac.ToString()];
        string[] messages = [.. keys.SelectMany(key => faults[key])];
        if (messages.Length > 0)
        {
            return new(name, ObjectState.Error, string.Join("; ", messages));
        }

        string? reason = snapshot.Plan is null ? snapshot.Error
            : snapshot.Notes.GetValueOrDefault(endpoint.Id) ?? snapshot.Plan.Withheld.GetValueOrDefault(endpoint.Id);
        return reason is null ? new(name, ObjectState.Done) : new(name, ObjectState.Pending, reason);
    }
}
