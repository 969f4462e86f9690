namespace Cluster.Api.Planning.Input;

/// <summary>Which parameters are likely to hold a secret, whatever their agent says. Many agents do not say so.</summary>
public static class SecretNames
{
    private static readonly string[] s_words =
        ["passw", "secret", "token", "community", "passphrase", "apikey", "privatekey", "credential"];

    // Names of this kind hold a path, or say where or how the secret is found: token_file, credentials_file_profile.
    private static readonly string[] s_endings = ["script", "file", "path", "method"];

    public static bool IsLikely(string name)
    {
        string plain = name.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal);
        return !Array.Exists(s_endings, ending => plain.EndsWith(ending, StringComparison.OrdinalIgnoreCase))
            && Array.Exists(s_words, word => plain.Contains(word, StringComparison.OrdinalIgnoreCase));
    }
}
