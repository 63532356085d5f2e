using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// A table that is only ever replaced whole, and remembers how the kernel listed it then. Unlike with
/// <see cref="NftablesTable"/>, rules that differ in every container cost no scratch namespace. One call at a time.
/// </summary>
/// <param name="name">Family and name.</param>
internal sealed class WrittenTable(string name, NetworkNamespace inside)
{
    private string? _structure;

    /// <summary>That of the namespace's ruleset when the table was last found intact.</summary>
    private uint? _generation;

    /// <inheritdoc cref="NftablesRunner.Replace"/>
    public void Replace(string commands)
    {
        NftablesRunner.Replace(name, commands, inside);
        _generation = null;
        _structure = ReadStructure();
    }

    /// <summary>Whether a rule or a chain differs. Lists the table only after a transaction in its namespace.</summary>
    public bool IsAltered()
    {
        try
        {
            uint generation = NftablesQueries.Generation(inside);
            bool isIntact = generation == _generation || (_structure is not null && ReadStructure() == _structure);
            _generation = isIntact ? generation : null;
            return !isIntact;
        }
        catch (IOException)
        {
            // The caller then writes the table, which reports a lasting error.
            return true;
        }
    }

    private string? ReadStructure() =>
        TableContents.Read(TableName.Parse(name), inside, (_, layout) => !layout.IsDynamic)?.Structure;
}
