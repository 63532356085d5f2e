using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Expose;

namespace MeshNet.Actors.Expose;

/// <summary>The host's addresses, firewall rules and DNS server for exposed networks. Operations are idempotent; kernel errors are reported, not thrown.</summary>
public interface IExposeKernel : IBlockingAdapter
{
    /// <summary>Where the host's DNS server listens while a network is exposed.</summary>
    IPEndPoint DnsServer { get; }

    /// <summary>As of the last reconcile, systemd-resolved sends the mesh's domain to that server.</summary>
    bool UsesResolved { get; }

    /// <summary>Null if the host has no link of this name.</summary>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    int? FindLink(string name);

    /// <summary>The next query is answered from this table.</summary>
    void Publish(NameTable table);

    KernelResult Reconcile(ExposePlan plan);

    /// <summary>Applies only a change of the virtual IPs.</summary>
    KernelResult Balance(ImmutableArray<VirtualIp> addresses);

    KernelResult Remove();
}

/// <summary>Published by the driver: the veth of an exposed network or of a WireGuard client may be new.</summary>
public sealed record HostLinksChanged;

/// <summary>To the expose actor. Answer: <see cref="ExposeStatus"/>, once the host is as this view says or some seconds have passed.</summary>
public sealed record AwaitExposures(MeshView View);

/// <param name="Errors">What does not work yet, by network name; the key is empty for what concerns all of them.</param>
public sealed record ExposeStatus(IPEndPoint DnsServer, bool UsesResolved, ImmutableArray<(string Network, string Message)> Errors);
