using System.Text.RegularExpressions;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Supervision;

/// <summary>Which parameters of a resource are likely to hold a secret. Few agents say so in their metadata.</summary>
public static partial class ServiceSecrets
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    public static bool IsLikely(string name, string value) =>
        HoldsPassword().IsMatch(value)
        || ((SecretNames.IsLikely(name) || ShortName().IsMatch(name)) && !Switch().IsMatch(value));

    [GeneratedRegex("(^|_)(pass|pwd?)$", Options)]
    private static partial Regex ShortName();

    // In a URL, or among other options, as in those of a CIFS mount.
    [GeneratedRegex(@"://[^/:@]{0,256}:[^/@]{0,256}@|(pass(w(or)?d)?|secret|token)=", Options)]
    private static partial Regex HoldsPassword();

    [GeneratedRegex("^(0|1|true|false|yes|no|on|off)?$", Options)]
    private static partial Regex Switch();
}
