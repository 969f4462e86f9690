namespace Cluster.Fencing.Exec.External;

/// <summary>
/// Further variables that make a program run other code. Releases up to 0.7.0 accept them as parameters, and a device that has
/// one must keep fencing, so only the API refuses them, when they are added or changed.
/// </summary>
public static class StonithVariables
{
    private static readonly string[] s_names =
    [
        "BASHOPTS", "CDPATH", "FPATH", "SHELL", "ZDOTDIR", "GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "NLSPATH", "PERLLIB",
        "PERLIO", "RUBYLIB", "RUBYOPT", "NODE_OPTIONS", "NODE_PATH", "CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS",
        "_JAVA_OPTIONS", "TCLLIBPATH", "TCL_LIBRARY", "DOTDIR", "AWKPATH", "AWKLIBPATH", "CURL_HOME", "WGETRC", "SASL_PATH",
        "KRB5_CONFIG", "SUDO_ASKPASS",
    ];

    private static readonly string[] s_prefixes = ["OPENSSL_", "SSH_ASKPASS", "SSH_SK_", "XDG_", "LUA_"];

    /// <summary>An error for each such parameter that the stored device, if any, does not have with that value.</summary>
    public static IEnumerable<string> Refusals(FenceDevice device, FenceDevice? stored) =>
        Of(device).Except(Of(stored)).Select(each => new FenceParameterReader(device).Wrong(each.Name, Why(each.Name)).Message);

    internal static string Why(string name) => "is an environment variable that changes how programs run. Remove it. "
        + $"If the plug-in needs it, set CLUSTER_AGENT_ENV_{name} for clusterd on each node.";

    private static IEnumerable<(string Name, string Value)> Of(FenceDevice? device) =>
        device is null || !device.Agent.Split(':')[0].Equals("stonith", StringComparison.OrdinalIgnoreCase)
            ? []
            : device.Parameters.Where(pair => IsListed(pair.Key)).Select(pair => (pair.Key, pair.Value));

    private static bool IsListed(string name) => s_names.Contains(name, StringComparer.Ordinal)
        || Array.Exists(s_prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
