using System.Text.Json;
using System.Text.Json.Nodes;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>The containers, volumes and addresses that the hosts have now.</summary>
internal sealed class Inventory
{
    /// <summary>By <see cref="Key"/>.</summary>
    public Dictionary<string, string> Addresses { get; } = [];

    /// <summary>The directory in /proc of each running container.</summary>
    public Dictionary<string, string> Processes { get; } = [];

    public List<Finding> Findings { get; } = [];

    public static string Key(Container container, Network network, int family) =>
        $"{container.Name}@{network.Name}.ipv{family}";

    public static async Task<Inventory> Read(DockerLab lab, World world)
    {
        Inventory inventory = new();
        foreach (IGrouping<int, Container> containers in world.Containers.GroupBy(container => container.Host))
        {
            await inventory.ReadHost(lab.Hosts[containers.Key - 1], containers);
        }

        return inventory;
    }

    private async Task ReadHost(LabHost host, IEnumerable<Container> containers)
    {
        string listed = await host.AskEngine("containers/json?all=1");
        string endpoints = await host.AskMesh("endpoints");
        if (listed.Length == 0 || endpoints.Length == 0)
        {
            Findings.Add(new(host.Name, "dockerd or meshnet does not answer", []) { SpoilsLab = true });
            return;
        }

        foreach (Container container in containers)
        {
            foreach (string name in container.Names)
            {
                if (!listed.Contains($"\"/{name}\"", StringComparison.Ordinal))
                {
                    Findings.Add(new($"{host.Name} lost a container", name, [name]) { IsFinal = true });
                }
                else if (await Inspect(host, name, container.IsRunning) is { } found && name == container.Name)
                {
                    Processes[name] = $"{host.Root}/proc/{found["State"]!["Pid"]}";
                    ReadAddresses(container, found, JsonSerializer.Deserialize<MeshEndpoint[]>(endpoints)!);
                }
            }
        }
    }

    /// <returns>Null unless it runs.</returns>
    private async Task<JsonNode?> Inspect(LabHost host, string name, bool shouldRun)
    {
        string json = await host.AskEngine($"containers/{name}/json");
        JsonNode? found = json.Length == 0 ? null : JsonNode.Parse(json);
        string state = $"{found?["State"]!["Status"]}";
        if (state != (shouldRun ? "running" : "exited"))
        {
            Findings.Add(new($"the state of {name}", $"'{state}' {found?["State"]!["Error"]}", [name]));
            return null;
        }

        if (found!["Mounts"]!.AsArray().Any(mount => !Directory.Exists($"{host.Root}{mount!["Source"]}")))
        {
            Findings.Add(new($"{host.Name} lost a volume", $"that of {name}", [name]) { IsFinal = true });
        }

        return shouldRun ? found : null;
    }

    /// <summary>Docker does not know the addresses of a labelled container.</summary>
    private void ReadAddresses(Container container, JsonNode inspected, MeshEndpoint[] endpoints)
    {
        foreach (Network network in container.Networks)
        {
            JsonNode? attached = inspected["NetworkSettings"]!["Networks"]![network.Name];
            MeshEndpoint? row =
                endpoints.LastOrDefault(one => one.Name == container.Name && one.Network == network.Name);
            Add(network, 4, container.IsLabelled ? row?.Address : (string?)attached?["IPAddress"]);
            if (network.HasIpv6)
            {
                Add(network, 6, container.IsLabelled ? row?.IPv6Address : (string?)attached?["GlobalIPv6Address"]);
            }
        }

        void Add(Network network, int family, string? address)
        {
            if (string.IsNullOrEmpty(address))
            {
                Findings.Add(new(Key(container, network, family), "has no address", [container.Name]));
                return;
            }

            Addresses[Key(container, network, family)] = address.Split('/')[0];
        }
    }
}
