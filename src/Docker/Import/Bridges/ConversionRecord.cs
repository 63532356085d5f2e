using System.Text.Json.Serialization;
using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// A bridge and its containers as they were before a conversion. It is stored before the first change, and stays after
/// the last for <c>--undo</c>. The progress is not stored: it is read from Docker.
/// </summary>
public sealed record ConversionRecord(LocalNetwork Bridge, ImmutableArray<HostContainer> Containers)
{
    /// <summary>What was being done last, such as "starting container web"; empty once all is done.</summary>
    public string Step { get; init; } = "";

    /// <summary>The ids of the containers that this step stops. Docker goes on with that without the daemon.</summary>
    public ImmutableArray<string> Stopping { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Why the bridge is being restored; null if the user has asked for it.</summary>
    public string? Cause { get; init; }

    /// <summary>The containers are on their way back to the bridge.</summary>
    public bool IsUndo { get; init; }

    /// <summary>Going back removes the mesh network, unless another host needs it.</summary>
    public bool OwnsNetwork { get; init; }

    /// <summary>The other hosts that had a network of this name. One without a bridge needs the mesh network.</summary>
    public ImmutableArray<string> Peers { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The flags that the conversion began with.</summary>
    public ConversionChoices Choices { get; init; } = ConversionChoices.None;

    /// <inheritdoc cref="HostSurvey.FragileStore"/>
    public string FragileStore { get; init => field = value ?? ""; } = "";

    /// <summary>After an undo, the id of the mesh network that has stayed for other hosts; otherwise empty.</summary>
    public string LeftNetwork { get; init => field = value ?? ""; } = "";

    [JsonIgnore]
    public bool IsUndone => LeftNetwork.Length > 0;

    [JsonIgnore]
    public bool IsUnfinished => Step.Length > 0;

    /// <summary>The command that carries it out.</summary>
    [JsonIgnore]
    public string Command => CommandFor(Bridge.Name, IsUndo);

    public static string CommandFor(string network, bool isUndo) =>
        $"meshnet import --from bridge {ShellCommand.Word(network)}{(isUndo ? " --undo" : "")} --apply";

    /// <summary>The other hosts that have a bridge of this name.</summary>
    public IEnumerable<string> HostsWithBridge(MeshUsage mesh) => mesh.Subnets
        .Where(row => !row.IsLocal && row.Holder == Bridge.Holder).Select(row => row.Host).Distinct();

    /// <summary>The other hosts that need the mesh network, even if their Compose projects are down.</summary>
    public string[] HostsThatNeed(NetworkUsage network, MeshUsage mesh) =>
    [
        .. Peers.Except(HostsWithBridge(mesh)).Union(network.Users.Select(user => user.Host)).Intersect(mesh.Hosts),
    ];

    /// <summary>The containers that still exist, as they were, and those that have joined the network since.</summary>
    public ImmutableArray<HostContainer> ContainersIn(HostSurvey host) =>
    [
        .. Containers.Select(then => Updated(then, host.Container(then.Id))).OfType<HostContainer>()
            .UnionBy(host.UsersOf(Bridge.Name), container => container.Id)
            .OrderBy(container => container.Name, StringComparer.Ordinal),
    ];

    private static HostContainer? Updated(HostContainer then, HostContainer? now) =>
        now is null ? null : then with { Name = now.Name, Running = then.Running || now.Running, Paused = now.Paused };
}

/// <summary>What the user has chosen for a new mesh network.</summary>
/// <param name="Subnet">Empty: the plan chooses.</param>
/// <param name="Options">Driver options, which override the plan's.</param>
public sealed record ConversionChoices(string Subnet, ImmutableSortedDictionary<string, string> Options)
{
    public static ConversionChoices None { get; } = new("", ImmutableSortedDictionary<string, string>.Empty);

    /// <inheritdoc cref="LocalNetwork.IsExternal"/>
    public bool IsExternal { get; init; }

    /// <exception cref="CliException">The subnet or an option is invalid.</exception>
    public static ConversionChoices Of(ConversionRequest request)
    {
        string subnet = AddressText.Subnet(request.Subnet);
        if (subnet.Length > 0 && !(Block.TryParse(subnet, out Block block) && block.Start != 0))
        {
            throw new CliException(
                $"--subnet '{Printable.Shorten(subnet)}' is not an IPv4 subnet: write it like "
                    + $"10.50.0.0/24{AddressText.Hint(subnet)}");
        }

        return request.Options?.FirstOrDefault(option => option.Value is null).Key is { } empty
            ? throw new CliException($"the value of '{empty}' is null: send a string")
            : new(subnet, request.Options ?? None.Options) { IsExternal = request.External };
    }

    /// <summary>As flags of the command, each with a space before it.</summary>
    [JsonIgnore]
    public string Flags => (IsExternal ? " --external" : "")
        + (Subnet.Length > 0 ? $" --subnet {ShellCommand.Word(Subnet)}" : "")
        + string.Concat(Options.Select(option => $" -o {ShellCommand.Word($"{option.Key}={option.Value}")}"));
}

[JsonSourceGenerationOptions(
    WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ConversionRecord))]
internal sealed partial class ConversionJson : JsonSerializerContext;
