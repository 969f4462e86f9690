using Cluster.Api.Server.Telemetry;
using Cluster.Fencing;

namespace Cluster.Api.Server.Configuration;

/// <content>How the log is written, and where traces and logs are sent.</content>
internal static partial class ConfigurationFile
{
    private static readonly IReadOnlyDictionary<string, LogFormat> LogFormats = new SortedDictionary<string, LogFormat>(StringComparer.Ordinal)
    {
        ["text"] = LogFormat.Text,
        ["json"] = LogFormat.Json,
    };

    private static TelemetryConfiguration? ReadTelemetry(YamlMap map)
    {
        string text = map.RequiredText("endpoint", "name the collector that takes OTLP over HTTP, e.g. http://127.0.0.1:4318");
        bool traces = map.Flag("traces", true);
        bool logs = map.Flag("logs", true);
        string? authorization = map.Text("authorization");
        map.Close();
        if (authorization is not null && !SecretSource.IsReference(authorization))
        {
            // The value is not repeated: it may be the secret itself.
            map.Error("authorization", $"is not a reference to a secret; write {SecretSource.Ways}");
        }

        if (text.Length == 0)
        {
            return null;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? endpoint) || (endpoint.Scheme != Uri.UriSchemeHttp && endpoint.Scheme != Uri.UriSchemeHttps)
            || endpoint.UserInfo.Length > 0)
        {
            map.Error("endpoint", "is not a collector's URL; write e.g. http://127.0.0.1:4318, and a secret under 'authorization'");
            return null;
        }

        return new TelemetryConfiguration(endpoint, traces, logs, authorization);
    }
}
