using System.Collections;
using System.Text;

namespace Cluster.Fencing.Exec;

/// <summary>
/// The part of the daemon's environment that its agents or hooks get; the rest may hold other secrets. It is no part of the
/// replicated state, because a variable such as LD_PRELOAD runs code: only the machine's administrator can set one.
/// </summary>
public sealed class ChildEnvironment
{
    private static readonly string[] s_internet =
    [
        "http_proxy", "https_proxy", "all_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY",
        "SSL_CERT_FILE", "SSL_CERT_DIR", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE",
    ];

    private static readonly string[] s_secretEndings = ["_KEY", "_PASS", "_PWD", "_AUTH"];

    /// <summary>Selects from the daemon's variables. One named PREFIXNAME sets NAME, or removes it if it is empty.</summary>
    internal ChildEnvironment(string prefix, IDictionary daemon)
    {
        var variables = s_internet.ToDictionary(name => name, name => daemon[name] as string ?? "", StringComparer.Ordinal);
        variables["TZ"] = daemon["TZ"] as string ?? "";

        // systemd sets no HOME for root's services, so this falls back on the user database.
        variables["HOME"] = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        foreach (string name in daemon.Keys)
        {
            if (name.Length > prefix.Length && name.StartsWith(prefix, StringComparison.Ordinal))
            {
                variables[name[prefix.Length..]] = daemon[name] as string ?? "";
            }
        }

        ForInternet = [.. variables.Where(variable => variable.Value.Length > 0)];
        Variables = ForInternet.Where(variable => !s_internet.Contains(variable.Key) || daemon.Contains(prefix + variable.Key))
            .ToDictionary(StringComparer.Ordinal);
        Secrets = [.. ForInternet.SelectMany(variable => SecretsIn(variable.Key, variable.Value))];
    }

    /// <summary>For <c>exec</c> and <c>stonith</c> agents.</summary>
    public static ChildEnvironment OfAgents { get; } = new("CLUSTER_AGENT_ENV_", Environment.GetEnvironmentVariables());

    /// <summary>For hooks.</summary>
    public static ChildEnvironment OfHooks { get; } = new("CLUSTER_HOOK_ENV_", Environment.GetEnvironmentVariables());

    /// <summary>The variables, whose values must not be shown.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; }

    /// <summary>
    /// The same with the daemon's proxy, for a cloud's agent. That proxy may be set for all services, and seldom reaches a BMC.
    /// </summary>
    internal IReadOnlyList<KeyValuePair<string, string>> ForInternet { get; }

    internal IReadOnlyList<string> Secrets { get; }

    /// <summary>What a program printed, without the secrets in these variables.</summary>
    public string Mask(string text) => new SecretCleaner(Secrets).Masked(text);

    private static IEnumerable<string> SecretsIn(string name, string value)
    {
        if (ExecOptions.IsSecret(name)
            || Array.Exists(s_secretEndings, ending => name.EndsWith(ending, StringComparison.OrdinalIgnoreCase)))
        {
            yield return value;
        }

        // Not parsed as a URL: a proxy needs no scheme, and a malformed one is what an error message quotes.
        string[] parts = value[..Math.Max(0, value.LastIndexOf('@'))].Split("://", 2);
        string login = parts[^1];
        if (login.Length > 0 && (parts.Length > 1 || login.Contains(':', StringComparison.Ordinal)))
        {
            string password = login.Split(':', 2) is [_, { Length: > 0 } given] ? given : login;
            yield return password;
            yield return Uri.UnescapeDataString(password);

            // As a verbose agent prints it in Proxy-Authorization.
            yield return Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(login)));
        }
    }
}
