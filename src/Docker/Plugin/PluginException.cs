namespace MeshNet.Docker.Plugin;

/// <summary>A refused or failed call. Docker prints the message after a prefix, so it says in one sentence what to do.</summary>
public class PluginException : Exception
{
    public PluginException(string sentence, Exception? inner = null)
        : base(sentence, inner)
    {
    }
}

/// <summary>A plugin call whose request cannot be understood; nothing was done.</summary>
public sealed class PluginRequestException : PluginException
{
    public PluginRequestException(string sentence, Exception? inner = null)
        : base(sentence, inner)
    {
    }
}
