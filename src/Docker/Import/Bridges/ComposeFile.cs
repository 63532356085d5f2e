namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// Finds out whether Compose files declare a network external. It follows no anchors, variables or includes: in doubt,
/// the network counts as the file's own, and is left alone.
/// </summary>
internal static class ComposeFile
{
    private const string FilesLabel = "com.docker.compose.project.config_files";

    /// <limit of="Networks" beyond="the import needs --external">Bytes of a Compose file that an import reads</limit>
    private const int BytesMax = 1024 * 1024;

    /// <summary>Reads the files that the containers of the network's project were last created from.</summary>
    public static bool DeclaresExternal(LocalNetwork network, IEnumerable<HostContainer> containers)
    {
        if (network.Project is null || !network.Labels.TryGetValue("com.docker.compose.network", out string? key))
        {
            return false;
        }

        string?[] values =
        [
            .. containers.Where(container => container.Project == network.Project)
                .SelectMany(one => one.Labels.GetValueOrDefault(FilesLabel, "").Split(','))
                .Distinct().Select(path => ExternalIn(Read(path), key)).OfType<string>(),
        ];
        return values.Length > 0 && values.All(value => value == "true");
    }

    /// <returns>The value of <c>networks.KEY.external</c>; null if there is none.</returns>
    internal static string? ExternalIn(string yaml, string key)
    {
        List<(int Indent, string Key)> path = [];
        foreach (string line in yaml.Split('\n').Select(line => line.Split('#')[0].TrimEnd()))
        {
            if (line.Split(':', 2) is not [var name, var value])
            {
                continue;
            }

            int indent = name.Length - name.TrimStart().Length;
            path.RemoveAll(outer => outer.Indent >= indent);
            path.Add((indent, name.Trim().Trim('"', '\'')));
            if (path is not [(0, "networks"), var network, .. var rest] || network.Key != key)
            {
                continue;
            }

            // The network's own line may hold its settings in braces.
            IEnumerable<string[]> settings = rest is [var only]
                ? [[only.Key, value.Trim()]]
                : value.Split('{', ',', '}').Select(pair => pair.Split(':', StringSplitOptions.TrimEntries));
            bool isNested = rest.Count > 1 || value.Count('{') > 1;
            if (!isNested && settings.FirstOrDefault(pair => pair is ["external", _]) is { } found)
            {
                return found[1];
            }
        }

        return null;
    }

    private static string Read(string path)
    {
        try
        {
            // A pipe or a device has the length 0.
            return Path.IsPathRooted(path) && new FileInfo(path) is { Exists: true } file
                && (file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo { Length: > 0 and <= BytesMax }
                ? File.ReadAllText(path)
                : "";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The plan then names --external.
            return "";
        }
    }
}
