using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Fencing;

namespace Cluster.Api.Server.Reports;

/// <summary>Learns this node's secrets from its configuration, and then masks them in all that leaves the node.</summary>
/// <param name="source">Resolves references.</param>
/// <param name="nodes">The nodes' names, which stay readable even if a hidden parameter or a URL has one.</param>
internal sealed partial class Redactor(ISecretSource source, IReadOnlyList<string> nodes)
{
    public const string Mask = "***";

    // A shorter text occurs by chance, so it is masked only as a whole word, and only if it is known to be a secret.
    private const int MinDistinctLength = 8;

    // Agents name their parameters freely, so this lists what is shown, and not what is hidden.
    private static readonly HashSet<string> s_harmless = new(StringComparer.OrdinalIgnoreCase)
    {
        "action", "address", "agent", "agentKind", "allowMissingAsOff", "authentication", "caFile", "certificateName",
        "cipher", "ciphers", "cipherSuite", "cuttingDrivers", "devices", "effect", "evidence", "fingerprint", "hostList",
        "hostMap", "hostName", "identity", "ip", "ipaddr", "ipport", "lanplus", "login", "margin", "method", "node",
        "orderRetries", "plug", "plugin", "port", "privilege", "region", "serialNumber", "ssl", "system", "tls", "tokenFile",
        "user", "userid", "username", "uuid", "zone",
    };

    private readonly SortedSet<string> _secrets = new(Comparer<string>.Create(
        (one, other) => one.Length != other.Length ? other.Length - one.Length : string.CompareOrdinal(one, other)));

    /// <summary>Learns what a configured value holds or refers to, and returns what may be shown of it.</summary>
    /// <param name="name">Its key.</param>
    /// <param name="value">The value.</param>
    /// <param name="isFreeForm">Whether it is a device's parameter or an environment variable.</param>
    public string Learn(string name, string value, bool isFreeForm)
    {
        bool isKeyFile = name is "tokenFile" || (!isFreeForm && name is "key" or "caKey");
        if (SecretSource.IsReference(value) || isKeyFile)
        {
            Resolve(SecretSource.IsReference(value) ? value : $"file:{value}");
            return value;
        }

        if (SecretNames.IsLikely(name) || SecretName().IsMatch(name))
        {
            // Not a switch or an index, such as the key 1 of fence_mpath.
            Add(value.Length > 2 ? value : "");
            return Mask;
        }

        if (Url().Match(value) is { Success: true } url)
        {
            // A webhook's path or query can be its credential.
            string rest = url.Groups["rest"].Value;
            Add(Uri.UnescapeDataString(url.Groups["user"].Value.Split(':', 2)[^1]));
            if (url.Groups["user"].ValueSpan.ContainsAny('/', '?', '#'))
            {
                // The @ may be in the path or query, so what looks like the host may be the credential.
                Array.ForEach(value.Split(['/', '?', '&', '=', '#', '@']), AddIfDistinct);
                return $"{url.Groups["scheme"]}{Mask}";
            }

            Array.ForEach(rest.Split(['/', '?', '&', '=', '#']), AddIfDistinct);
            return $"{url.Groups["scheme"]}{url.Groups["host"]}{(rest.Length > 1 ? $"/{Mask}" : rest)}";
        }

        if (!isFreeForm || s_harmless.Contains(name.Split('.')[^1]) || DurationName().IsMatch(name))
        {
            return value;
        }

        AddIfDistinct(value);
        return Mask;
    }

    /// <summary>The same for each value of a document of configuration.</summary>
    public JsonNode? Learn(JsonNode? document) => Map(document, "", false, Learn);

    /// <summary>Masks the values of a document, and leaves its structure, ids and times.</summary>
    public JsonNode? Clean(JsonNode? document) => Map(document, "", false, (name, value, _) =>
        name is "id" or "time" || (name.EndsWith("At", StringComparison.Ordinal) && value.EndsWith('Z')) ? value : Clean(value));

    public string Clean(string text)
    {
        foreach (string secret in _secrets)
        {
            if (text.Contains(secret, StringComparison.Ordinal))
            {
                text = secret.Length >= MinDistinctLength
                    ? text.Replace(secret, Mask, StringComparison.Ordinal)
                    : Regex.Replace(text, $"(?<![A-Za-z0-9]){Regex.Escape(secret)}(?![A-Za-z0-9])", Mask);
            }
        }

        return Credential().Replace(text, $"${{keep}}{Mask}");
    }

    private static JsonNode? Map(JsonNode? node, string name, bool isFreeForm, Func<string, string, bool, string> change) =>
        node switch
        {
            JsonObject map => new JsonObject(map.Select(each => KeyValuePair.Create(
                each.Key, Map(each.Value, each.Key, isFreeForm || each.Key is "parameters" or "environment", change)))),
            JsonArray list => new JsonArray(list.Select(each => Map(each, name, isFreeForm, change)).ToArray()),
            JsonValue value when value.GetValueKind() == JsonValueKind.String =>
                JsonValue.Create(change(name, value.GetValue<string>(), isFreeForm)),
            _ => node?.DeepClone(),
        };

    private void Resolve(string reference)
    {
        try
        {
            string secret = source.Resolve(reference);
            Add(secret);

            // A key is logged line by line, and a header's value without its scheme.
            Array.ForEach(secret.Split(['\n', '\r', ' ']), AddIfDistinct);
        }
        catch (FenceConfigurationException)
        {
            // The daemon can't use it either, and the status shows that.
        }
    }

    private void AddIfDistinct(string text) =>
        Add(text.Length >= MinDistinctLength && !nodes.Any(node => node.Contains(text, StringComparison.Ordinal)) ? text : "");

    private void Add(string secret)
    {
        if (!string.IsNullOrWhiteSpace(secret))
        {
            byte[] bytes = Encoding.UTF8.GetBytes(secret);
            _secrets.UnionWith(
                [secret, Uri.EscapeDataString(secret), JsonEncodedText.Encode(bytes).Value, Convert.ToBase64String(bytes)]);
        }
    }

    [GeneratedRegex("(key|pass|pwd|authorization)$", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    [GeneratedRegex("(Ms|Seconds|timeout|wait|delay)$")]
    private static partial Regex DurationName();

    [GeneratedRegex(@"^(?<scheme>[A-Za-z0-9+]+://)((?<user>.*)@)?(?<host>[^/?#\s]*)(?<rest>.*)$", RegexOptions.Singleline)]
    private static partial Regex Url();

    /// <summary>Secrets that are known only by their form: in a URL, a header or an assignment, tokens, and PEM keys.</summary>
    [GeneratedRegex(
        """
        (?<keep>://) [^/\s]+ (?=@)
        | (?<keep>\b(Bearer|Basic)\ ) (?![a-z]+\b[\ .,]) [\w+/=.~-]{8,}
        | (?<keep>(?i:password|passwd|pwd|passphrase|secret|community|api_?key|token)(\ ?=\ ?|":\ ?))
          (?!"?(file|env|credential):) ("[^"]*"|'[^']*'|[^\s;&]+)
        | (?<keep>\w\.) [\w-]{43} (?![\w-])
        | \beyJ[\w-]+\.[\w-]+\.[\w-]+
        | -----BEGIN[A-Z\ ]*PRIVATE\ KEY----- [^-]*
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Credential();
}
