using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Cli.Commands.Settings;

/// <summary>Reads <c>timing.profile=fast quorum.twoNode=true timing.lease=1.5s</c>, with values spelled as in the file.</summary>
internal static class SettingText
{
    /// <exception cref="CliException">Something can't be read.</exception>
    public static SettingsValues Parse(IEnumerable<string> changes)
    {
        var root = new JsonObject();
        foreach (string change in changes)
        {
            if (change.Split('=', 2) is not [string written, string text])
            {
                throw new CliException(ExitCode.Usage, $"'{change}' has no value. Write KEY=VALUE, e.g. timing.profile=fast.");
            }

            string key = SettingsKeys.Canonical(written == "timing" ? "timing.profile" : written) ?? throw Unknown(written);
            string[] parts = key.Split('.');
            (root[parts[0]] ??= new JsonObject())[parts[1]] = Value(key, written, text);
        }

        return root.Deserialize(ApiJson.Default.SettingsValues)!;
    }

    private static CliException Unknown(string written)
    {
        string? meant = KeyHint.For(written, [.. SettingsKeys.Types.Keys.Select(SettingsKeys.WithoutUnit)]);
        return new CliException(
            ExitCode.Usage,
            $"'{written}' is not a setting.{(meant is null ? "" : $" Did you mean {meant}?")} 'clusterctl settings' lists them.");
    }

    private static JsonValue Value(string key, string written, string text)
    {
        Type type = SettingsKeys.Types[key];
        if (key != SettingsKeys.WithoutUnit(key))
        {
            return (key == written ? ScalarText.Milliseconds(text) : ScalarText.Duration(text)) is { } duration
                ? JsonValue.Create((long)Math.Ceiling(duration.TotalMilliseconds))
                : throw Wrong("a duration with its unit, e.g. 700ms, 1.5s or 2m, of at most 30 days");
        }

        return type == typeof(bool?) ? JsonValue.Create(ScalarText.Boolean(text) ?? throw Wrong("true or false"))
            : type == typeof(uint?) ? JsonValue.Create(ScalarText.Whole(text, 0, uint.MaxValue) ?? throw Wrong("a whole number"))
            : type == typeof(double?) ? JsonValue.Create(ScalarText.Number(text) ?? throw Wrong("a number, e.g. 1.11"))
            : JsonValue.Create(text);

        CliException Wrong(string rule) => new(ExitCode.Usage, $"{written}: '{text}' must be {rule}.");
    }
}
