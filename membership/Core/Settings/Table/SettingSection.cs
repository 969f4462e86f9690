using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A section of the settings, such as <c>timing</c>.</summary>
public abstract class SettingSection(string name)
{
    public string Name => name;

    public IEnumerable<SettingRow> Rows => SettingTable.Rows.Where(row => row.Section == this);

    /// <summary>Whether the stored form has the section, even an empty one.</summary>
    public abstract bool IsIn(Settings form);

    /// <summary>Adds the section to the stored form, unless it is there.</summary>
    public abstract void AddTo(Settings form);
}

/// <summary>Makes the rows of a section from accessors of its record and of its stored message.</summary>
internal sealed class SettingSection<TValues, TForm>(
    string name,
    Func<ClusterSettings, TValues> valuesOf,
    Func<ClusterSettings, TValues, ClusterSettings> withValues,
    Func<Settings, TForm?> find,
    Func<Settings, TForm> findOrAdd) : SettingSection(name)
    where TForm : class, new()
{
    public override bool IsIn(Settings form) => find(form) is not null;

    public override void AddTo(Settings form) => findOrAdd(form);

    /// <summary>The row's kind follows from <typeparamref name="T"/>.</summary>
    public SettingRow Row<T, TStored>(
        string key,
        string title,
        Func<TValues, T> get,
        Func<TValues, T, TValues> with,
        Func<TForm, TStored> getStored,
        Action<TForm, TStored> setStored)
        where T : notnull
        where TStored : notnull
    {
        object unset = getStored(new TForm());
        return new SettingRow(
            this,
            key,
            title,
            KindOf(get(valuesOf(ClusterSettings.Default))),
            settings => get(valuesOf(settings)),
            (settings, value) => withValues(settings, with(valuesOf(settings), (T)value)),
            form => find(form) is { } section && getStored(section) is object stored && !stored.Equals(unset) ? stored : null,
            (form, stored) =>
            {
                if (!stored.Equals(unset) || IsIn(form))
                {
                    setStored(findOrAdd(form), (TStored)stored);
                }
            });
    }

    private static SettingKind KindOf(object value) => value switch
    {
        TimeSpan => SettingKind.Duration,
        int => SettingKind.Count,
        double => SettingKind.Ratio,
        bool => SettingKind.Flag,
        Enum => SettingKind.Word,
        string => SettingKind.Text,
        NodeId => SettingKind.Node,
        _ => throw new ArgumentException($"no kind of setting has values such as {value}", nameof(value)),
    };
}
