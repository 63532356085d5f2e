using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Dns;

/// <summary>What a DNS name means to a client on one network.</summary>
/// <param name="Name">Without the prefix that <paramref name="Form"/> stands for.</param>
public readonly record struct NameMatch(NetworkNames Network, NameText Name, NameForm Form, ServiceAnswer Answer)
{
    /// <summary>Docker's resolver knows such names too, so they come before <c>NAME.NETWORK</c>.</summary>
    public bool IsPlain => Form != NameForm.Nearest && !Answer.IsQualified;

    public bool HasContainers => !Answer.Eligible.Addresses.IsEmpty;
}

/// <summary>The prefix of a name.</summary>
public enum NameForm
{
    Plain,

    /// <summary>As in Swarm, <c>tasks.web</c> resolves to every container, whatever the endpoint mode.</summary>
    Tasks,

    /// <summary><c>nearest.web</c> resolves to <see cref="NamedEndpoints.Nearest"/> of <c>web</c>.</summary>
    Nearest,
}
