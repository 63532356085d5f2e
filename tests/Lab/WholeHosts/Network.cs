namespace MeshNet.Lab.Tests.WholeHosts;

/// <param name="Host">Where it is created. A bridge exists only there.</param>
/// <param name="IsClosed">It has <c>icc=false</c>.</param>
internal sealed record Network(string Name, int Host, Shape Shape, bool HasIpv6 = false, bool IsClosed = false)
{
    public bool IsBridge => Shape == Shape.Bridge;

    public IEnumerable<Line> Create()
    {
        if (IsBridge)
        {
            return [new(Host, $"docker network create --subnet 172.29.{Host}.0/24 {Name}")];
        }

        string options = string.Concat(
            Shape == Shape.OneInterface ? " -o single-interface=true" : "",
            HasIpv6 ? " --ipv6" : "",
            IsClosed ? " -o icc=false" : "");
        return
        [
            new(Host, $"docker network create -d meshnet --ipam-driver meshnet{options} {Name}"),
            .. Topology.Members.Except([Host]).Select(Await),
        ];
    }

    public Line Await(int host) =>
        new(host, $"timeout 30 sh -c 'until docker network inspect {Name}; do sleep 0.2; done' >/dev/null 2>&1");
}

internal enum Shape
{
    Bridge,
    TwoInterfaces,
    OneInterface,
}
