using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>To the ingress actor. Reply: <see cref="IngressStatus"/>, immediately.</summary>
public sealed record GetIngressStatus;

/// <summary>This host's ingress ports and their problems.</summary>
/// <param name="Problems">One message each.</param>
/// <param name="Repairs">How often drift in the rules was repaired.</param>
/// <param name="LastRepair">Describes the last repair; empty if there was none.</param>
public sealed record IngressStatus(ImmutableArray<IngressPortStatus> Ports, ImmutableArray<string> Problems, long Repairs, string LastRepair)
{
    public static readonly IngressStatus Empty = new([], [], 0, "");

    /// <param name="errors">Why local containers are unreachable, by container id.</param>
    internal static IngressStatus Of(
        MeshView view,
        ImmutableArray<IngressService> services,
        ImmutableArray<IngressRoute> routes,
        IReadOnlyDictionary<string, string> errors,
        IngressReport report,
        RepairLog repairs)
    {
        ILookup<string, string> faults = report.Faults.ToLookup(fault => fault.Key, fault => fault.Message);
        ImmutableArray<IngressPortStatus> ports =
        [
            .. services.Zip(routes, (service, route) => new IngressPortStatus(service, route, string.Join("; ", faults[service.Place]))),
        ];
        return new(
            ports,
            [
                .. ports.Where(port => port.Error.Length > 0)
                    .Select(port => $"port {port.Service.Place} is not forwarded to the service {port.Service.Name} on this host: it {port.Error}"),
                .. report.Faults.Where(fault => services.All(service => service.Place != fault.Key)).Select(fault => $"ingress: {fault.Message}"),
                .. services.SelectMany(service => service.Members.Where(IsHere)
                    .Where(member => errors.ContainsKey(member.Container.Id))
                    .Select(member => $"port {service.Place} is not forwarded to container {member.Endpoint.Name}: it {errors[member.Container.Id]}")),
                .. services.SelectMany(service => service.Losers.Where(IsHere).Select(loser => Lost(service, loser))),
            ],
            repairs.Count,
            repairs.Last);

        bool IsHere(IngressMember member) => member.Host == view.Self;
    }

    private static string Lost(IngressService service, IngressMember loser) =>
        $"port {service.Place} is not forwarded to container {loser.Endpoint.Name}, because the service {service.Name} uses it: choose another port "
            + $"in the label {EngineNames.IngressLabel}, or, if they are one service, give both the same {EngineNames.ServiceLabel}";
}

/// <param name="Error">Why this host does not forward the port, as the end of a message about it; empty if it does.</param>
public sealed record IngressPortStatus(IngressService Service, IngressRoute Route, string Error);
