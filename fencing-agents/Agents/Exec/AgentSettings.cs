using System.Globalization;
using Cluster.Fencing.Exec.Catalog;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>The parameters that a device gives to its agent, in the form that the agent reads.</summary>
internal sealed class AgentSettings
{
    // Seconds in every agent that has them, whatever type its metadata gives.
    private static readonly string[] Times = ["delay", "power_wait", "power_timeout", "login_timeout", "shell_timeout"];

    // Switches that must never be on by accident, whatever type the metadata gives.
    private static readonly string[] Switches = ["missing_as_off", "port_as_ip", "network_fencing", "ssl_insecure"];

    private static readonly double LongestSeconds = TimeSpan.FromDays(1).TotalSeconds;

    private readonly AgentMetadata _metadata;

    /// <param name="configured">The parameters as the device has them; secret ones are references.</param>
    /// <param name="metadata">What the agent says of itself.</param>
    /// <param name="known">What the catalog says of it; null for an unknown agent.</param>
    public AgentSettings(IEnumerable<KeyValuePair<string, string>> configured, AgentMetadata metadata, AgentTraits? known)
    {
        _metadata = metadata;
        var values = new List<KeyValuePair<string, string>>();
        foreach (var (name, value) in configured)
        {
            if ((ExecOptions.IsSecret(name) ? value : Converted(AgentMetadata.Canonical(name), value, known)) is { } converted)
            {
                values.Add(new(name, converted));
            }
        }

        Values = values;
    }

    public IReadOnlyList<KeyValuePair<string, string>> Values { get; }

    /// <summary>The value that the device sets; null if it sets none or a blank one.</summary>
    public string? this[string name] =>
        Values.LastOrDefault(pair => AgentMetadata.Canonical(pair.Key) == name && !string.IsNullOrWhiteSpace(pair.Value)).Value;

    /// <summary>
    /// Whether a parameter only sets a time or a number of retries, and so says nothing of which device is meant.
    /// </summary>
    public static bool IsTiming(string name) =>
        AgentMetadata.Canonical(name) is "delay" or "power_wait" or "retry_on"
            || name.EndsWith("timeout", StringComparison.Ordinal);

    /// <summary>Whether a parameter is a time in seconds, whatever type the agent's metadata gives.</summary>
    public static bool IsSeconds(string name, AgentTraits? known) =>
        Times.Contains(name) || known?.Timeouts.Contains(name) == true;

    public bool IsYes(string name) => AgentMetadata.IsYes(this[name]);

    public bool Is(string name, string value) => string.Equals(this[name], value, StringComparison.OrdinalIgnoreCase);

    /// <summary>A parameter's time as the device sets it, else the agent's default, else <paramref name="fallback"/>.</summary>
    public double Seconds(string name, double fallback = 0) =>
        Math.Min(ParseSeconds(this[name] ?? _metadata.Find(name)?.Default) ?? fallback, LongestSeconds);

    private static double? ParseSeconds(string? value) =>
        DurationText.Parse(value, DurationText.Second) is { } time ? Math.Ceiling(time.TotalSeconds) : null;

    // Null leaves the parameter out.
    private string? Converted(string name, string value, AgentTraits? known)
    {
        var parameter = _metadata.Find(name);
        if (parameter?.Type == FenceParameterType.Boolean || Switches.Contains(name))
        {
            // Agents ask only whether a switch is present, so "false" would turn it on.
            return AgentMetadata.IsYes(value) ? (known is null ? value : "1")
                : AgentMetadata.IsYes(parameter?.Default) && value.Length > 0 ? (known is null ? value : "0")
                : null;
        }

        if (parameter?.Type == FenceParameterType.Duration || IsSeconds(name, known))
        {
            return value.Length == 0 ? null : ParseSeconds(value)?.ToString("0", CultureInfo.InvariantCulture) ?? value;
        }

        if (known?.Lists.Contains(name) == true)
        {
            return string.Join(',', value.Split([',', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        }

        var choices = parameter?.Choices ?? [];
        return choices.Contains(value) ? value
            : choices.FirstOrDefault(choice => string.Equals(choice, value, StringComparison.OrdinalIgnoreCase)) ?? value;
    }
}
