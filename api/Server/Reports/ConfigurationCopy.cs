using System.Collections;
using System.Text.Json.Nodes;
using Cluster.Api.Server.Configuration;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Server.Reports;

/// <summary>A node's configuration files without comments and <c>x-</c> keys, in which anything may be written.</summary>
internal static class ConfigurationCopy
{
    /// <summary>Learns the secrets that the daemon started with: the file may have been edited since.</summary>
    public static void LearnRunning(DaemonConfiguration configuration, Redactor redactor)
    {
        string?[] secrets =
        [
            configuration.Archive?.Password, configuration.Telemetry?.Authorization, configuration.PeerTls?.Key,
            configuration.AuthorityKey, configuration.Api.Tls?.Key,
        ];
        foreach (string secret in secrets.OfType<string>())
        {
            redactor.Learn("key", secret, isFreeForm: false);
        }

        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            // A path, as in PWD or CREDENTIALS_DIRECTORY, is no secret.
            if (variable is { Key: string name, Value: string { Length: >= 8 } value } && !Path.Exists(value))
            {
                redactor.Learn(name, value, isFreeForm: false);
            }
        }
    }

    /// <exception cref="IOException">It can't be read.</exception>
    public static JsonNode? OfDaemon(DaemonConfiguration configuration)
    {
        string path = Path.Combine(configuration.BaseDirectory, Path.GetFileName(configuration.File));
        try
        {
            return Copy(YamlFile.Read(path, "", new HashSet<(long, string)>()));
        }
        catch (ConfigurationException)
        {
            // The parser's message may quote the file.
            throw new IOException($"{path} is unreadable or not valid YAML; check it with clusterd --check");
        }
    }

    /// <summary>The options of lockd; null if it has no file beside the daemon's.</summary>
    public static string? OfLockd(DaemonConfiguration configuration)
    {
        string path = Path.Combine(configuration.BaseDirectory, "lockd.env");
        return !File.Exists(path) ? null : YamlFile.ReadText(path, "").Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
            .LastOrDefault(line => line.StartsWith("LOCKD_OPTIONS=", StringComparison.Ordinal));
    }

    private static JsonNode? Copy(YamlNode? node) => node switch
    {
        YamlMappingNode map => new JsonObject(map.Children
            .Select(each => KeyValuePair.Create(each.Key.ToString(), Copy(each.Value)))
            .Where(each => !each.Key.StartsWith("x-", StringComparison.Ordinal))),
        YamlSequenceNode list => new JsonArray(list.Children.Select(Copy).ToArray()),
        _ => JsonValue.Create((node as YamlScalarNode)?.Value),
    };
}
