using Cluster.Consensus;
using Cluster.Membership.Protocol;
using static Cluster.Membership.SettingsForms;

namespace Cluster.Membership;

/// <summary>One row of <see cref="SettingTable"/>. Values are boxed; <see cref="Kind"/> gives their types.</summary>
/// <param name="Section">The section, such as <c>timing</c>.</param>
/// <param name="Name">The key in the section, as the configuration file spells it.</param>
/// <param name="Title">What a refusal calls it.</param>
/// <param name="Kind">Its type and unit.</param>
/// <param name="Get">The value in force.</param>
/// <param name="With">The settings with another value.</param>
/// <param name="GetStored">The stored value; null if none is set.</param>
/// <param name="SetStored">Sets the stored value.</param>
public sealed record SettingRow(
    SettingSection Section,
    string Name,
    string Title,
    SettingKind Kind,
    Func<ClusterSettings, object> Get,
    Func<ClusterSettings, object, ClusterSettings> With,
    Func<Settings, object?> GetStored,
    Action<Settings, object> SetStored)
{
    private const double Thousand = 1000;

    /// <summary>The key in the section, as the REST API spells it.</summary>
    public string JsonName => Kind == SettingKind.Duration ? $"{Name}Ms" : Name;

    /// <summary>The lower bound of a count, or of a duration in milliseconds; only with <see cref="Max"/>.</summary>
    public int? Min { get; init; }

    /// <summary>The upper bound, in the same unit.</summary>
    public int? Max { get; init; }

    /// <summary>The configuration file refuses a duration of zero at its own line.</summary>
    public bool IsPositive { get; init; }

    /// <summary>
    /// A duration that is zero unless it is stored, and that users may set to zero. Its default is stored at bootstrap, so it
    /// applies to new clusters only.
    /// </summary>
    public bool IsZeroUnlessStored { get; init; }

    /// <summary>The feature level that a change needs if it stores this setting.</summary>
    public uint Level { get; init; } = FeatureLevels.Membership;

    /// <summary>The choices of a <see cref="SettingKind.Word"/>.</summary>
    public IReadOnlyList<(string Word, object Value)> Words { get; init; } = [];

    /// <summary>A rule that involves other settings or the feature level: what the value must be, or null if it is so.</summary>
    internal Func<ClusterSettings, uint, string?>? Rule { get; init; }

    /// <summary>For a default that depends on the cluster: whether a value was set, and so is stored whatever it is.</summary>
    internal Func<ClusterSettings, bool>? IsGiven { get; init; }

    /// <summary>A value as it is stored, rounded up.</summary>
    public static object Encode(object value) => value switch
    {
        TimeSpan span => (uint)Math.Clamp(Math.Ceiling(span.TotalMilliseconds), 0, uint.MaxValue),
        int count => (uint)Math.Max(count, 0),
        double ratio => (uint)Math.Ceiling(ratio * Thousand),
        NodeId node => node.Value,
        _ => value,
    };

    /// <summary>The value that a stored one stands for.</summary>
    public object Decode(object stored) => Kind switch
    {
        SettingKind.Duration => TimeSpan.FromMilliseconds((uint)stored),
        SettingKind.Count => (int)Math.Min((uint)stored, int.MaxValue),
        SettingKind.Ratio => (uint)stored / Thousand,
        SettingKind.Node => new NodeId((uint)stored),
        _ => stored,
    };

    /// <summary>Replaces this setting's default in <paramref name="settings"/> by what is stored.</summary>
    public ClusterSettings Read(Settings form, ClusterSettings settings) =>
        GetStored(form) is { } stored ? With(settings, Decode(stored))
        : IsZeroUnlessStored ? With(settings, TimeSpan.Zero)
        : settings;

    /// <summary>Stores the value, unless <see cref="Read"/> gives it anyway.</summary>
    public void Write(Settings form, ClusterSettings settings, ClusterSettings defaults)
    {
        object value = Get(settings);
        if (IsGiven?.Invoke(settings) ?? !value.Equals(IsZeroUnlessStored ? TimeSpan.Zero : Get(defaults)))
        {
            // A stored 0 would mean the default.
            object stored = Encode(value);
            SetStored(form, stored is 0u && value is TimeSpan or int ? 1u : stored);
        }
    }

    internal void Check(ClusterSettings settings, uint level, List<string> problems)
    {
        object value = Get(settings);
        double? amount = value is TimeSpan span ? span.TotalMilliseconds : value as int?;
        string unit = Kind == SettingKind.Duration ? " ms" : "";
        string? broken = Max is null || !(amount < Min || amount > Max) ? Rule?.Invoke(settings, level)
            : Min is null ? $"must be at most {Max}{unit}"
            : $"must be between {Min}{unit} and {Max}{unit}";
        if (broken is not null)
        {
            problems.Add($"{Title} {value switch { TimeSpan time => Ms(time), string => $"'{value}'", _ => value }} {broken}");
        }
    }
}
