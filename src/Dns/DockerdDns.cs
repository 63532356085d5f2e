using MeshNet.Docker.Engine;

namespace MeshNet.Dns;

/// <summary>The DNS servers that dockerd gives to containers without <c>--dns</c>. Its API does not report them.</summary>
internal static class DockerdDns
{
    /// <summary>From dockerd's command line or its configuration file; empty if neither names any.</summary>
    public static ImmutableArray<IPAddress> Read(NameServerSettings settings) => Of(DockerdConfiguration.Read(settings.DockerdPidFile, settings.DockerdConfigFile));

    internal static ImmutableArray<IPAddress> Of(DockerdConfiguration dockerd) =>
        [.. dockerd.List("dns").SelectMany(text => text.Split(',')).Select(text => IPAddress.TryParse(text, out IPAddress? address) ? address : null).OfType<IPAddress>()];
}
