namespace Cluster.Api.Cli.Import.Sources;

/// <summary>A name with its value, which may be a secret.</summary>
internal sealed class Setting(string name, string value, Place place)
{
    public string Name => name;

    public string Value => value;

    public Place Place => place;

    /// <summary>Whether a text looks like a setting's name, and so may be shown.</summary>
    public static bool IsName(string text) =>
        text.Length is > 0 and <= 128 && text.All(each => char.IsAsciiLetterOrDigit(each) || each is '_' or '-' or '.');
}

/// <summary>Settings by name. What no translation has taken is left in <see cref="Rest"/>, so none is dropped silently.</summary>
internal sealed class SettingBag(Place place)
{
    private readonly OrderedDictionary<string, Setting> _settings = new(StringComparer.Ordinal);
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);

    public Place Place => place;

    public IReadOnlyCollection<Setting> All => _settings.Values;

    public IReadOnlyList<Setting> Rest => [.. _settings.Values.Where(setting => !_taken.Contains(setting.Name))];

    /// <summary>Adds a setting, or replaces the one of its name.</summary>
    public void Set(Setting setting) => _settings[setting.Name] = setting;

    /// <summary>Adds those of the settings whose names are still free.</summary>
    public void Inherit(IEnumerable<Setting> settings)
    {
        foreach (Setting setting in settings)
        {
            _settings.TryAdd(setting.Name, setting);
        }
    }

    public Setting? Peek(string name) => _settings.TryGetValue(name, out Setting? setting) ? setting : null;

    /// <summary>Marks the first of the names that is set as translated, and returns it.</summary>
    public Setting? Take(params string[] names)
    {
        Setting? setting = names.Select(Peek).FirstOrDefault(found => found is not null);
        if (setting is not null)
        {
            _taken.Add(setting.Name);
        }

        return setting;
    }
}
