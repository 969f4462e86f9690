using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Lists the keys of <c>clusterd.yaml</c> and their fixed values, as the daemon's own parser knows them.</summary>
/// <remarks>
/// <c>clusterd --check</c> answers an unknown key with the keys that are allowed in its place, and an unknown word with the
/// allowed words. Each key is therefore tried as a mapping, as a list of mappings and as a word, level by level.
/// </remarks>
internal static partial class ConfigurationNames
{
    private const string Unknown = "no-such-name";

    /// <summary>The parser names these as allowed only when they are present, so they can't be discovered.</summary>
    private static readonly string[] s_optional =
        ["api.tls", "fencing.identities", "nodes[].addresses", "poisonPill", "telemetry", "watchdog"];

    /// <summary>Two passes, as an optional key may hide another: <c>addresses</c> takes the place of <c>address</c>.</summary>
    public static async Task<IEnumerable<string>> ListAsync(ProgramSet programs) =>
        (await Task.WhenAll(ExploreAsync(programs, []), ExploreAsync(programs, s_optional))).SelectMany(names => names);

    private static async Task<IEnumerable<string>> ExploreAsync(ProgramSet programs, string[] optional)
    {
        using TemporaryFolder folder = new();
        Func<JsonNode>[] probes = [Mapping, () => new JsonArray(Mapping()), () => JsonValue.Create(Unknown)];
        HashSet<string> keys = [];
        HashSet<string> words = [];
        int known;
        do
        {
            known = keys.Count;
            foreach (Func<JsonNode> probe in probes)
            {
                // JSON is YAML.
                string file = Section("", [.. keys, .. optional], probe).ToJsonString();
                await File.WriteAllTextAsync(folder["clusterd.yaml"], file);
                ProcessResult result = await ProcessRunner.RunAsync(
                    programs.Clusterd, ["--config", folder["clusterd.yaml"], "--check"], Eventually.Deadline);
                keys.UnionWith(Allowed(AllowedKeys(), result.Error, separator: ""));
                words.UnionWith(Allowed(AllowedWords(), result.Error, separator: " = "));
            }
        }
        while (keys.Count > known);

        return keys.Concat(words);
    }

    private static JsonObject Mapping() => new() { [Unknown] = 1 };

    /// <summary>A mapping with an unknown key and all known ones; those without known children get the probe.</summary>
    private static JsonObject Section(string prefix, HashSet<string> keys, Func<JsonNode> probe)
    {
        JsonObject section = Mapping();
        foreach (string key in Below(prefix).Where(key => !key[prefix.Length..].Contains('.', StringComparison.Ordinal)))
        {
            section[key[prefix.Length..]] =
                Below($"{key}.").Any() ? Section($"{key}.", keys, probe)
                : Below($"{key}[].").Any() ? new JsonArray(Section($"{key}[].", keys, probe))
                : probe();
        }

        return section;

        IEnumerable<string> Below(string start) => keys.Where(key => key.StartsWith(start, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Allowed(Regex message, string errors, string separator) =>
        message.Matches(errors).SelectMany(match => match.Groups["names"].Value.Split(", ").Select(name =>
            match.Groups["path"].Value.Replace("[0]", "[]", StringComparison.Ordinal) + separator + name));

    [GeneratedRegex($@": (?<path>\S*){Unknown}: .*allowed: (?<names>.+)")]
    private static partial Regex AllowedKeys();

    [GeneratedRegex($@": (?<path>\S+): '{Unknown}' .*one of: (?<names>.+)")]
    private static partial Regex AllowedWords();
}
