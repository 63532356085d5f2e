using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Containers;

/// <summary>A container's own network namespace, seen from outside.</summary>
public sealed class ContainerSide : IDisposable
{
    /// <summary>Of our routes. Docker's have metric 0, and it fails a container's start if one exists.</summary>
    public const uint RouteMetric = 100;

    private const int InterfacesMax = 256;

    private RoutingNetlink? _netlink;

    private ContainerSide(NetworkNamespace @namespace) => Namespace = @namespace;

    public NetworkNamespace Namespace { get; }

    /// <exception cref="IOException">The socket, which is opened at the first use, cannot be had.</exception>
    public RoutingNetlink Netlink => _netlink ??= RoutingNetlink.Open(Namespace);

    /// <exception cref="IOException">The process is gone.</exception>
    public static ContainerSide Open(int processId) => new(NetworkNamespace.OpenOfProcess(processId));

    /// <exception cref="IOException">The namespace is gone.</exception>
    public static ContainerSide Open(string path) => new(NetworkNamespace.Open(path));

    /// <summary>The name of the interface with this MAC, or else the first free one of eth0, eth1, …, as Docker would name it.</summary>
    /// <param name="mac">Unique, so it identifies the interface.</param>
    /// <param name="first">The number to begin with.</param>
    /// <exception cref="IOException">All names are taken.</exception>
    public string InterfaceFor(MacAddress mac, int first = 0)
    {
        IReadOnlyList<Link> links = Netlink.Links.List();
        if (links.FirstOrDefault(link => link.Mac == mac) is { } present)
        {
            return present.Name;
        }

        HashSet<string> taken = [.. links.Select(link => link.Name)];
        for (int number = first; number < InterfacesMax; number++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"eth{number}");
            if (!taken.Contains(name))
            {
                return name;
            }
        }

        throw new IOException($"{Namespace.Description} has {InterfacesMax} interfaces already");
    }

    /// <summary>Whether the interface exists, and has an address that the kernel has not made by itself.</summary>
    public bool HasAddress(string name) => Netlink.Links.Find(name) is { } link
        && Netlink.Addresses.List().Any(own => own.LinkIndex == link.Index && !own.Address.IsIPv6LinkLocal);

    public void Dispose()
    {
        _netlink?.Dispose();
        Namespace.Dispose();
    }
}
