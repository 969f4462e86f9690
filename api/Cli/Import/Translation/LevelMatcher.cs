using System.Text.RegularExpressions;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Membership;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Finds the levels that Pacemaker uses for a node: those of its name, else of one pattern or attribute.</summary>
internal sealed class LevelMatcher
{
    private const int MaxPatterns = 256;

    private readonly PacemakerConfig _pacemaker;
    private readonly ImportedCluster _cluster;
    private readonly List<StonithLevel[]> _byTarget;
    private readonly Dictionary<string, Regex?> _patterns = new(StringComparer.Ordinal);
    private readonly HashSet<StonithLevel[]> _matched = [];

    public LevelMatcher(PacemakerConfig pacemaker, ImportedCluster cluster)
    {
        (_pacemaker, _cluster) = (pacemaker, cluster);
        _byTarget = [.. pacemaker.Levels.GroupBy(level => (level.Kind, level.Target)).Select(group => group.ToArray())];
        foreach (StonithLevel level in _byTarget.Select(levels => levels[0]).Where(level => level.Kind == LevelTarget.Pattern))
        {
            _patterns[level.Target] = _patterns.Count < MaxPatterns
                ? PosixPattern.Compile(level.Target)
                : throw level.Place.Error($"there are more than {MaxPatterns} patterns, the limit.");
        }
    }

    /// <summary>The node's levels, none if it has no topology; null, with a note, if that can't be known.</summary>
    public StonithLevel[]? LevelsOf(ImportedNode node)
    {
        List<(StonithLevel[] Levels, bool? Matches)> found =
        [
            .. _byTarget.Select(levels => (Levels: levels, Matches: Matches(levels[0], node)))
                .Where(each => each.Matches != false),
        ];
        _matched.UnionWith(found.Select(each => each.Levels));
        if (found.Find(each => each.Levels[0].Kind == LevelTarget.Name && each.Levels[0].Target == node.Name).Levels is { } own)
        {
            return own;
        }

        if (found.Find(each => each.Matches is null).Levels is [{ } unknown, ..])
        {
            return Doubt(unknown, node, unknown.Kind == LevelTarget.Pattern
                ? $"The pattern '{unknown.Target}' is invalid, or uses syntax that is not translated."
                : $"A level applies to nodes with {unknown.Target}, and the input does not show this node's attributes.");
        }

        if (found.Select(each => Meaning(each.Levels)).Distinct().Count() > 1)
        {
            return Doubt(found[1].Levels[0], node, "The levels of several targets match it, and Pacemaker may take any of them.");
        }

        if (found is [{ Levels: [{ Kind: not LevelTarget.Name } general, ..] }, ..])
        {
            _cluster.Notes.Changed(
                general.Place,
                $"levels of {general.Target}",
                "They are written out for the nodes that match today.",
                "When you add a node, add it to the devices and the topology.");
        }

        return found.Count > 0 ? found[0].Levels : [];
    }

    /// <summary>Lists the levels that matched no node. Attributes that choose levels become labels.</summary>
    public void Finish()
    {
        foreach (StonithLevel level in _byTarget.Where(levels => !_matched.Contains(levels)).SelectMany(levels => levels))
        {
            _cluster.Notes.Dropped(
                level.Place, $"level {level.Index} of {level.Target}", "It matches no node.", "Check the target's spelling.");
        }

        HashSet<string> used =
        [
            .. _pacemaker.Levels.Where(level => level.Kind == LevelTarget.Attribute).Select(level => level.Target.Split('=')[0]),
        ];
        foreach (PacemakerNode node in _pacemaker.Nodes)
        {
            foreach (Setting attribute in node.Attributes?.All ?? [])
            {
                if (used.Contains(attribute.Name) && NodeRules.IsName(attribute.Name) && NodeRules.IsName(attribute.Value)
                    && _cluster.Find(node.Name) is { } imported)
                {
                    imported.Labels[attribute.Name] = attribute.Value;
                }
                else
                {
                    _cluster.Notes.Dropped(
                        attribute.Place,
                        $"attribute {attribute.Name} of {node.Name}",
                        "Only plain attributes that choose fencing levels become labels.",
                        "Add a label in cluster.yaml; for standby and maintenance, use 'clusterctl drain' and 'maintenance'.");
                }
            }
        }
    }

    private static string Meaning(StonithLevel[] levels) => string.Join(
        ' ', levels.SelectMany(level => level.Devices.Select(id => $"{level.Index}={id}")).Order(StringComparer.Ordinal));

    private StonithLevel[]? Doubt(StonithLevel level, ImportedNode node, string reason)
    {
        _cluster.Notes.ActionNeeded(
            level.Place, $"levels of {node.Name}", reason, "Name the node in its levels, or use --cib, and import again.");
        return null;
    }

    private bool? Matches(StonithLevel level, ImportedNode node)
    {
        if (level.Kind != LevelTarget.Attribute)
        {
            return level.Kind == LevelTarget.Name
                ? level.Target.Equals(node.Name, StringComparison.OrdinalIgnoreCase)
                : _patterns[level.Target]?.IsMatch(node.Name);
        }

        // A CIB without the node has no attribute for it.
        PacemakerNode? known = _pacemaker.Nodes.Find(each => each.Name.Equals(node.Name, StringComparison.OrdinalIgnoreCase));
        string[] pair = level.Target.Split('=', 2);
        return known is { Attributes: { } attributes } ? attributes.Peek(pair[0])?.Value == pair[1]
            : known is null && _pacemaker.IsCib ? false
            : null;
    }
}
