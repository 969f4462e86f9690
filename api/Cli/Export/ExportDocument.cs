using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Cli.Export;

/// <summary>
/// A cluster's configuration with the keys of the files that are applied. It has no version, author or time, and a fixed order,
/// so equal configurations give equal text. Pure.
/// </summary>
internal sealed class ExportDocument
{
    public JsonObject Root { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>A cluster without a tolerance must say so, because a new one has that of its profile.</summary>
    public static SettingsValues Explicit(SettingsValues given) =>
        SettingsKeys.With(new SettingsValues { Timing = new() { ToleranceMs = 0 } }, given);

    /// <summary>These labels mark work that is under way. They are not exported, and a file does not remove them.</summary>
    public static bool IsStateLabel(string key) =>
        key is NodeLabels.UpgradeHold or NodeLabels.Cordoned or NodeLabels.Replacing || NodeLabels.IsSoleCopy(key);

    public void AddSettings(SettingsValues given) =>
        Root[ExportFile.Settings] = Spelled(JsonSerializer.SerializeToNode(Explicit(given), ApiJson.Default.SettingsValues)!, "");

    public void AddFencing(FencingLayout layout, IEnumerable<NodeDocument> nodes)
    {
        Root[ExportFile.Devices] =
            ListOf(layout.Devices.OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => Device(each.Key, each.Value)));

        // The cluster merges entries that name the same target and level, whereas a file must not repeat them.
        Root["topology"] = ListOf(layout.Topology
            .SelectMany(entry => Selectors(entry.Targets!).Select(selector => (Selector: selector, Entry: entry)))
            .GroupBy(each => each.Selector.ToJsonString())
            .OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => WithLevels(same.First().Selector, same.Select(each => each.Entry))));
        Root["nodes"] = MapOf(nodes.Select(node => KeyValuePair.Create(node.Name, node)), Properties);
    }

    public void AddServices(IEnumerable<ServiceDocument> services) =>
        Root[ExportFile.Services] = MapOf(services.Select(service => KeyValuePair.Create(service.Name, service)), Service);

    /// <summary>Defaults are written too, because a file leaves alone what it does not name.</summary>
    private static JsonObject Properties(NodeDocument node) => new()
    {
        ["votes"] = node.Votes,
        ["labels"] = MapOf(node.Labels.Where(label => !IsStateLabel(label.Key)), Text),
    };

    private static IEnumerable<JsonObject> Selectors(FenceTargetsDocument targets) => targets.Names
        .Select(name => new JsonObject { ["targets"] = Texts([name]) })
        .Append(new JsonObject { ["targetPattern"] = targets.Pattern is { Length: > 0 } pattern ? pattern : null })
        .Append(new JsonObject { ["targetLabels"] = MapOf(targets.Labels, Text) })
        .Select(Pruned)
        .Where(selector => selector.Count > 0);

    private static JsonObject WithLevels(JsonObject selector, IEnumerable<FenceTopologyEntry> entries)
    {
        selector["levels"] = MapOf(
            entries.GroupBy(entry => $"{entry.Level}").ToDictionary(level => level.Key),
            level => Texts(level.SelectMany(entry => entry.Devices).Distinct()));
        return selector;
    }

    private static JsonObject MapOf<T>(IEnumerable<KeyValuePair<string, T>> pairs, Func<T, JsonNode?> value) => new(
        pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => KeyValuePair.Create(pair.Key, value(pair.Value))));

    private static JsonArray ListOf(IEnumerable<JsonNode?> items) => new(items.ToArray());

    private static JsonArray Texts(IEnumerable<string> texts) => ListOf(texts.Select(Text));

    private static JsonValue? Text(string? text) => JsonValue.Create(text);

    private static JsonObject Pruned(JsonObject map) => new(map
        .Where(pair => pair.Value is not (null or JsonObject { Count: 0 } or JsonArray { Count: 0 }))
        .Select(pair => KeyValuePair.Create(pair.Key, pair.Value?.DeepClone())));

    private JsonObject Device(string name, FenceDeviceSpec device)
    {
        FenceTargetsDocument targets = device.Targets!;
        return Pruned(new JsonObject
        {
            ["name"] = name,
            ["agent"] = device.Agent,
            ["targets"] = Texts(targets.Names.Order(StringComparer.Ordinal)),
            ["targetPattern"] = targets.Pattern,
            ["targetLabels"] = MapOf(targets.Labels, Text),
            ["listFromDevice"] = targets.ListedByDevice ? JsonValue.Create(true) : null,
            ["parameters"] = MapOf(device.Parameters.ToDictionary(pair => pair.Key), pair => Guarded(
                pair.Value,
                ExportSecrets.InDeviceParameter(pair.Key, pair.Value),
                $"parameter '{pair.Key}' of device {name}")),
            ["plugs"] = MapOf(device.Plugs, plugs => Texts(plugs)),
            ["level"] = device.Level ?? 1,
            ["delay"] = device.DelayBaseMs is 0 ? null : FencingFields.Time(device.DelayBaseMs),
            ["delayMax"] = device.DelayMaxMs is 0 ? null : FencingFields.Time(device.DelayMaxMs),
            ["delayOf"] = MapOf(device.TargetDelaysMs, delay => Text(FencingFields.Time(delay))),
            ["offTimeout"] = FencingFields.Time(device.OffTimeoutMs),
            ["onTimeout"] = FencingFields.Time(device.OnTimeoutMs),
            ["statusTimeout"] = FencingFields.Time(device.StatusTimeoutMs),
            ["tries"] = device.Tries,
            ["concurrency"] = device.Concurrency,
            ["probeEvery"] = FencingFields.Time(device.ProbeEveryMs),
            ["disabled"] = device.Disabled ? JsonValue.Create(true) : null,
        });
    }

    private JsonObject Service(ServiceDocument service)
    {
        bool isUnmanaged = service.Definition.Unmanaged == true;
        if (isUnmanaged)
        {
            Warnings.Add($"service {service.Name} is unmanaged; it is exported as stopped, so that no new cluster starts it");
        }

        ServiceSpec spec = service.Definition.Spec with
        {
            Apart = service.Definition.Apart,
            Stopped = service.Definition.Enabled && !isUnmanaged ? null : true,
        };
        return Spelled(
            JsonSerializer.SerializeToNode(spec, AnswerJson.Of(ApiJson.Default.ServiceSpec))!, $"service {service.Name}");
    }

    /// <summary>Files of settings and services have the API's keys, but a duration has its unit in the value.</summary>
    private JsonObject Spelled(JsonNode document, string owner)
    {
        JsonObject spelled = [];
        foreach ((string key, JsonNode? value) in document.AsObject())
        {
            string name = SettingsKeys.WithoutUnit(key);
            spelled[name] = value switch
            {
                JsonObject map when key == "parameters" => MapOf(map.ToDictionary(pair => pair.Key), pair => Guarded(
                    $"{pair.Value}",
                    ExportSecrets.InParameter(pair.Key, $"{pair.Value}"),
                    $"parameter '{pair.Key}' of {owner}")),
                JsonObject map when key != "secrets" => Spelled(map, owner),
                JsonArray words when key is "start" or "stop" or "check" =>
                    Arguments([.. words.Select(word => $"{word}")], owner),
                JsonArray list when key is "resources" or "conditions" => ListOf(list.Select(item => Spelled(item!, owner))),
                JsonValue time when name != key => Text(FencingFields.Time(time.GetValue<long>())),
                _ => value?.DeepClone(),
            };
        }

        return Pruned(spelled);
    }

    private JsonArray Arguments(string[] words, string owner) =>
        ListOf(words.Select((word, at) => Guarded(word, ExportSecrets.InArgument(words, at), $"an argument of {owner}")));

    /// <summary>A list stands for a secret, because no reader takes that for a value: it can't be applied by mistake.</summary>
    private JsonNode? Guarded(string value, bool isSecret, string place)
    {
        if (!isSecret)
        {
            return Text(value);
        }

        Warnings.Add($"{place} looks like a secret in plain text, and is left out; replace it before you apply the file");
        return Texts(["secret left out"]);
    }
}
