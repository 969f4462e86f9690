using System.Text.RegularExpressions;

namespace Cluster.Api.Planning.Supervision;

/// <summary>Which parameters of a resource are likely to hold a secret. Few agents say so in their metadata.</summary>
public static partial class ServiceSecrets
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    public static bool IsLikely(string name, string value) =>
        HoldsPassword().IsMatch(value) || (SecretName().IsMatch(name) && !Switch().IsMatch(value));

    // A name such as token_file says where the secret is found.
    [GeneratedRegex(
        "(pass(w|_?phrase)|secret|token|community|api_?key|private_?key|credential)(?!.*(script|file|path|method)$)"
            + "|(^|_)(pass|pwd?)$",
        Options)]
    private static partial Regex SecretName();

    // In a URL, or among other options, as in those of a CIFS mount.
    [GeneratedRegex(@"://[^/:@]{0,256}:[^/@]{0,256}@|(pass(w(or)?d)?|secret|token)=", Options)]
    private static partial Regex HoldsPassword();

    [GeneratedRegex("^(0|1|true|false|yes|no|on|off)?$", Options)]
    private static partial Regex Switch();
}
