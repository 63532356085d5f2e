namespace MeshNet.Docker.Plugin;

/// <summary>Answer to <c>NetworkDriver.GetCapabilities</c>.</summary>
public sealed record NetworkCapabilities
{
    /// <summary>
    /// <c>local</c>: each engine keeps its own object for a network; <c>global</c>: only Swarm managers (or, before Docker
    /// 23, engines with a cluster store) may create one.
    /// </summary>
    public string Scope { get; init; } = PluginScope.Local;

    /// <summary>How far the network reaches: <c>local</c> or <c>global</c>.</summary>
    public string ConnectivityScope { get; init; } = PluginScope.Global;

    /// <summary>Asks Docker 28 and later to call <c>GwAllocCheck</c>.</summary>
    public bool GwAllocChecker { get; init; }
}

/// <summary>The two scopes that Docker knows for a driver.</summary>
public static class PluginScope
{
    public const string Local = "local";
    public const string Global = "global";
}

/// <summary>Answer to <c>IpamDriver.GetCapabilities</c>.</summary>
public sealed record IpamCapabilities
{
    /// <summary>Makes Docker choose an endpoint's MAC address first and include it in the address request.</summary>
    public bool RequiresMACAddress { get; init; }

    /// <summary>Makes Docker replay, at startup, the requests for every pool and address that it holds.</summary>
    public bool RequiresRequestReplay { get; init; }
}

/// <summary>Answer to <c>IpamDriver.GetDefaultAddressSpaces</c>.</summary>
public sealed record AddressSpacesResponse(string LocalDefaultAddressSpace, string GlobalDefaultAddressSpace);

internal sealed record ActivateResponse(IReadOnlyList<string> Implements);

/// <summary>Success without data. Docker treats an empty body as an error, so this is <c>{}</c>.</summary>
internal sealed record EmptyResponse;

/// <summary>An error in the network driver protocol.</summary>
internal sealed record NetworkDriverError(string Err);

/// <summary>An error in the IPAM driver protocol, where <c>Err</c> would be treated as success.</summary>
internal sealed record IpamDriverError(string Error);
