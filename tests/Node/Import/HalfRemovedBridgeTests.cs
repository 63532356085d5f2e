using MeshNet.Docker.Import.Bridges;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Import;

/// <summary>The records are shortened from those of Docker 20.10.</summary>
public sealed class HalfRemovedBridgeTests : IDisposable
{
    private const string Subnets = """ "ipamV4Info":"[{\"PoolID\":\"LocalDefault/172.18.0.0/16\"}]", """;

    private readonly TemporaryDirectory _directory = new();

    private string Path => $"{_directory.Path}/local-kv.db";

    private string Copy => new ConversionStore(_directory.Path).CopyOfDatabase("a1");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Only_the_half_removed_record_of_that_network_changes_and_only_once()
    {
        string others = Record("a1", "false", Subnets) + Record("a1", "true", Subnets) + Record("b2", "true", "");
        string damaged = Record("a1", "true", "");
        File.WriteAllText(Path, others + damaged + others);
        Directory.CreateDirectory($"{_directory.Path}/imports");

        Assert.True(HalfRemovedBridge.Repair(Path, "a1", Copy));

        Assert.Equal(others + damaged.Replace("\"default\"", "\"null\"   ") + others, File.ReadAllText(Path));
        Assert.False(HalfRemovedBridge.Repair(Path, "a1", Copy));
        Assert.Equal(others + damaged + others, File.ReadAllText(Copy));
        Assert.Equal([("a1", Copy)], new ConversionStore(_directory.Path).ListCopiesOfDatabase());
    }

    [Fact]
    public void Nothing_changes_if_the_copy_cannot_be_saved()
    {
        File.WriteAllText(Path, Record("a1", "true", ""));

        Assert.ThrowsAny<IOException>(() => HalfRemovedBridge.Repair(Path, "a1", Copy));

        Assert.Equal(Record("a1", "true", ""), File.ReadAllText(Path));
    }

    [Fact]
    public void A_file_that_Docker_has_open_is_left_alone()
    {
        File.WriteAllText(Path, Record("a1", "true", ""));
        using FileStream docker = new(Path, FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        Assert.Throws<IOException>(() => HalfRemovedBridge.Repair(Path, "a1", Copy));
    }

    private static string Record(string id, string inDelete, string subnets) => "\0é" + $$"""
        {"id":"{{id}}","inDelete":{{inDelete}},"ingress":false,"internal":false,"ipamOptions":{},"ipamType":"default",
        "ipamV4Config":"[{\"PreferredPool\":\"\",\"Gateway\":\"\"}]",{{subnets.Trim()}}"labels":{},"name":"proxy"}
        """.ReplaceLineEndings("");
}
