namespace MeshNet.Actors.Docker;

/// <summary>Guesses from a label's key whether its value is a credential.</summary>
public static class SecretLabels
{
    private static readonly string[] s_words = ["password", "passwd", "secret", "token", "apikey", "privatekey", "credential", "authorization"];

    /// <summary>
    /// Only a key's last part names its value; the earlier ones hold names that users choose, such as a router called "token". Caddy's user names follow "basicauth".
    /// </summary>
    public static bool LooksSecret(string key)
    {
        string[] parts = key.ToLowerInvariant().Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal).Split('.');
        return parts is [.., "basicauth" or "digestauth", "users"]
            || (parts[0].StartsWith("caddy", StringComparison.Ordinal) && (parts.Contains("basicauth") || parts is [.., "tls", "dns"] or [.., "acmedns"]))
            || (s_words.Any(word => parts[^1].Contains(word, StringComparison.Ordinal)) && !parts[^1].EndsWith("file", StringComparison.Ordinal));
    }
}
