namespace Cluster.Api.Cli.Import.Sources;

/// <summary>corosync.conf, read by the grammar of corosync's own parser: one key or brace a line.</summary>
internal sealed class CorosyncConfig
{
    public const int MaxDepth = 8;

    private const string NodePath = "nodelist.node";
    private const string InterfacePath = "totem.interface";

    private CorosyncConfig(Place place) => Keys = new SettingBag(place);

    /// <summary>The keys outside nodes and interfaces, by their paths, such as <c>quorum.two_node</c>.</summary>
    public SettingBag Keys { get; }

    public List<SettingBag> Nodes { get; } = [];

    public List<SettingBag> Interfaces { get; } = [];

    public static CorosyncConfig Read(SourceText source)
    {
        var config = new CorosyncConfig(source.Place);
        Stack<(string Path, string Prefix, SettingBag Bag, Place Place)> open = new([("", "", config.Keys, source.Place)]);
        foreach ((Place place, string line) in source.Lines())
        {
            (string path, string prefix, SettingBag bag, _) = open.Peek();
            if (line.Split('{', 2) is [string before, string after])
            {
                string name = before.TrimEnd(' ', '\t', ':');
                if (after.Length > 0 || !Setting.IsName(name))
                {
                    throw place.Error("a section begins with its name and '{' on a line of their own, as in 'node {'.");
                }

                if (open.Count > MaxDepth)
                {
                    throw place.Error($"sections are nested more than {MaxDepth} deep. Check for a missing '}}'.");
                }

                string inner = path.Length == 0 ? name : $"{path}.{name}";
                if (inner is NodePath or InterfacePath)
                {
                    var own = new SettingBag(place);
                    (inner == NodePath ? config.Nodes : config.Interfaces).Add(own);
                    open.Push((inner, "", own, place));
                }
                else
                {
                    open.Push((inner, $"{prefix}{name}.", bag, place));
                }
            }
            else if (line.Split(':', 2) is [string key, string value] && Setting.IsName(key.TrimEnd()))
            {
                bag.Set(new Setting(prefix + key.TrimEnd(), value.Trim(), place));
            }
            else if (line == "}" && open.Count > 1)
            {
                open.Pop();
            }
            else
            {
                throw place.Error(line == "}"
                    ? "this '}' closes no section. Remove it."
                    : "expected 'key: value', 'section {' or '}'. Check that this is a corosync.conf.");
            }
        }

        return open.Count > 1 ? throw open.Peek().Place.Error("this section is never closed. Add its '}'.")
            : config.Keys.All.Count + config.Nodes.Count == 0 ? throw source.Place.Error("is empty. Name a corosync.conf.")
            : config;
    }
}
