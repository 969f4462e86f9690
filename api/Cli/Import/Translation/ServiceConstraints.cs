using System.Text.RegularExpressions;
using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;
using static Cluster.Api.Cli.Import.Translation.ServiceRefusedException;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Locations become a service's nodes, preferences and conditions. What can't be taken keeps a resource out.</summary>
internal sealed class ServiceConstraints(CibDocument cib, PacemakerConfig pacemaker, ImportedCluster cluster)
{
    private const int Infinity = PacemakerValues.Infinity;

    private readonly HashSet<XElement> _taken = [];

    private readonly ILookup<string, XElement> _byName = pacemaker.Constraints
        .SelectMany(constraint => NamesIn(cib, constraint).Select(name => (Name: name, Constraint: constraint)))
        .ToLookup(each => each.Name, each => each.Constraint);

    private readonly ILookup<string?, string?> _tags = cib.Configuration.Elements("tags").Descendants("obj_ref")
        .ToLookup(each => CibDocument.Text(each, "id"), each => CibDocument.Text(each.Parent!, "id"));

    private readonly List<(XElement Constraint, Func<string, bool> Matches)> _patterns =
    [
        .. pacemaker.Constraints.Attributes("rsc-pattern").Select(pattern => (pattern.Parent!, Matcher(pattern.Value))),
    ];

    /// <summary>The constraints that reach a resource or its members: by name, set, template, tag or pattern.</summary>
    /// <exception cref="ServiceRefusedException">One is neither covered nor a location of the whole resource.</exception>
    public List<XElement> LocationsOf(XElement resource, HashSet<XElement> covered)
    {
        XElement[] parts = [resource, .. resource.Elements("primitive")];
        string[] ids = [.. parts.Attributes("id").Concat(parts.Attributes("template")).Select(each => each.Value)];
        List<XElement> found =
        [
            .. ids.Concat(ids.SelectMany(id => _tags[id]).OfType<string>()).SelectMany(id => _byName[id])
                .Union(_patterns.Where(pattern => ids.Any(pattern.Matches)).Select(pattern => pattern.Constraint))
                .Except(covered),
        ];
        if (found.Find(each => each.Name.LocalName is "rsc_order" or "rsc_colocation") is { } tie)
        {
            throw new ServiceRefusedException(
                $"{CibDocument.Label(tie)} ties it to other resources, but not as in a group, and services are independent.",
                "If they run on one node in one order, give them a colocation of INFINITY in a copy of the CIB, and import "
                    + "that. Otherwise define the service by hand, if it is safe without the constraint.");
        }

        foreach (XElement constraint in found)
        {
            if (Objection(constraint, CibDocument.Text(resource, "id")) is { } objection)
            {
                throw new ServiceRefusedException($"{CibDocument.Label(constraint)} {objection}.", Remove);
            }
        }

        return found;
    }

    /// <summary>A service that has only its nodes, its preferences, its failback and its conditions.</summary>
    /// <exception cref="ServiceRefusedException">No node may run it.</exception>
    public ServiceSpec Placed(
        List<XElement> chain, List<XElement> locations, long stickiness, CloneConditions conditions, Notes notes)
    {
        XElement resource = chain[0];
        bool isOptIn = PacemakerValues.Boolean(pacemaker.Properties.Peek("symmetric-cluster")?.Value) == false;
        ILookup<ImportedNode?, (string Resource, long Score)> given = locations
            .SelectMany(each => ScoresOf(each, conditions), (each, score) => (Id: cib.Required(each, "rsc"), Given: score))
            .ToLookup(each => each.Given.Node, each => (each.Id, each.Given.Score));
        List<(string Node, long Score)> allowed =
        [
            .. cluster.Nodes.Where(node => !isOptIn || given[node].DistinctBy(each => each.Resource).Count() == chain.Count)
                .Where(node => given[node].All(each => each.Score >= 0))
                .Select(node => (Node: node.Name, Score: Math.Min(given[node].Sum(each => each.Score), Infinity)))
                .OrderByDescending(each => each.Score),
        ];
        if (allowed.Count == 0)
        {
            throw new ServiceRefusedException("Its constraints and symmetric-cluster allow it on no node.", Correct);
        }

        // The nodes with the lowest score need no place in the list.
        long[] scores = [.. allowed.Select(each => each.Score).Distinct()];
        string[] prefer = [.. allowed.Where(each => each.Score > scores[^1]).Select(each => each.Node)];

        // Pacemaker moves a resource if another node's score exceeds that of its node plus the stickiness.
        bool Moves(long better, long worse) => better > Math.Min(worse + stickiness, Infinity);
        bool hasTies = prefer.Length > scores.Length - 1;
        bool alwaysMoves = prefer.Length > 0 && !hasTies && scores.Zip(scores.Skip(1), Moves).All(moves => moves);
        if (hasTies || (!alwaysMoves && Moves(scores[0], scores[^1])))
        {
            notes.Changed(
                cib.PlaceOf(resource),
                $"location scores of {CibDocument.Label(resource)}",
                "Some are equal, or only some outweigh the stickiness. 'prefer' is a strict order, and 'failback' is left off.",
                "Review both in services.yaml.");
        }

        return new ServiceSpec
        {
            Nodes = isOptIn || allowed.Count < cluster.Nodes.Count ? allowed.ConvertAll(each => each.Node) : null,
            Prefer = prefer.Length > 0 ? prefer : null,
            Failback = alwaysMoves ? true : null,
            Conditions = conditions.All.Count > 0 ? conditions.All : null,
        };
    }

    /// <summary>Marks constraints as translated.</summary>
    public void Take(IEnumerable<XElement> constraints) => _taken.UnionWith(constraints);

    public void ListRest()
    {
        foreach (XElement constraint in pacemaker.Constraints.Where(each => !_taken.Contains(each)))
        {
            cluster.Notes.Dropped(
                cib.PlaceOf(constraint),
                $"constraint {CibDocument.Text(constraint, "id")}",
                "Only the constraints of imported services are carried over. No resource that this one names is a service.",
                "Follow the advice for those resources.");
        }
    }

    private static IEnumerable<string> NamesIn(CibDocument cib, XElement constraint) => constraint.Attributes()
        .Where(each => each.Name.LocalName is "rsc" or "with-rsc" or "first" or "then")
        .Concat(constraint.Elements("resource_set").Select(set => cib.Referenced(set, "id-ref", "resource_set") ?? set)
            .Elements("resource_ref").Attributes("id"))
        .Select(each => each.Value);

    // A pattern that can't be read may match anything.
    private static Func<string, bool> Matcher(string pattern)
    {
        bool isInverted = pattern.StartsWith('!');
        Regex? regex = PosixPattern.Compile(isInverted ? pattern[1..] : pattern);
        return id => regex is null || regex.IsMatch(id) != isInverted;
    }

    private List<(ImportedNode? Node, long Score)> ScoresOf(XElement location, CloneConditions conditions)
    {
        List<(ImportedNode? Node, long Score)> scores = [];
        if (location.Element("rule") is null)
        {
            scores.Add((cluster.Find(cib.Required(location, "node")), CibDocument.Score(location)));
        }

        foreach (XElement rule in location.Elements("rule").Select(each => cib.Referenced(each, "id-ref", "rule") ?? each))
        {
            string? attribute = LocationRule.AttributeOf(rule);
            if (attribute == LocationRule.NodeName && HasPlainScore(rule))
            {
                scores.AddRange(cluster.Nodes.Where(node => LocationRule.Holds(rule, node.Name))
                    .Select(node => ((ImportedNode?)node, CibDocument.Score(rule))));
            }
            else if (attribute is null || !conditions.TryAddRule(rule, attribute))
            {
                throw new ServiceRefusedException(
                    $"{CibDocument.Label(location)} has a rule that neither prefers or bans nodes by #uname, nor asks whether "
                        + "one or all targets of a cloned ping or ethmonitor work.",
                    Remove);
            }
        }

        return scores;
    }

    private static bool HasPlainScore(XElement element) =>
        PacemakerValues.Score(CibDocument.Text(element, "score")) is >= 0 or -Infinity;

    private string? Objection(XElement constraint, string? id) =>
        constraint.Name != "rsc_location" ? "is a ticket or another kind of constraint that has no equivalent"
        : constraint.Element("lifetime") is not null ? "has a lifetime, which is not evaluated"
        : CibDocument.Text(constraint, "rsc") != id ? "places it by a member, set, tag, template or pattern, not by its own name"
        : CibDocument.Text(constraint, "role") is not (null or "Started") ? "is for a role, and a service has none"
        : CibDocument.Text(constraint, "resource-discovery") is not (null or "always")
            ? "limits resource-discovery, but every supervisor probes for a running copy"
        : constraint.Element("rule") is not null ? null
        : !HasPlainScore(constraint) ? "has a score that is neither a preference nor -INFINITY"
        : CibDocument.Score(constraint) >= 0 && cluster.Find(cib.Required(constraint, "node")) is null
            ? "allows it on a node that is no member of the cluster"
        : null;
}
