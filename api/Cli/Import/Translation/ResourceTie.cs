using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>One pair of an order or a mandatory colocation: <c>Then</c> starts after <c>First</c>, or on its node.</summary>
internal sealed record ResourceTie(XElement Constraint, XElement First, XElement Then)
{
    private const int MaxMembers = 64;

    public bool IsOrder => Constraint.Name == "rsc_order";

    public bool IsOptional => CibDocument.Text(Constraint, "kind") == "Optional" || CibDocument.Text(Constraint, "score") == "0";

    /// <summary>The pairs of a constraint; none if it means more than they can, or names anything but resources.</summary>
    public static List<ResourceTie> Of(XElement constraint, CibDocument cib, ILookup<string?, XElement> resources)
    {
        bool isOrder = constraint.Name == "rsc_order";
        List<XElement> sets =
            [.. constraint.Elements("resource_set").Select(set => cib.Referenced(set, "id-ref", "resource_set") ?? set)];
        bool isMandatory = constraint.Name == "rsc_colocation" && CibDocument.Score(constraint) == PacemakerValues.Infinity;
        if (!(isOrder || isMandatory) || constraint.Descendants("rule").Any() || sets.Elements().Skip(MaxMembers).Any()
            || !sets.Append(constraint).Attributes().All(each => IsPlain(each, isOrder)))
        {
            return [];
        }

        List<(string? First, string? Then)> pairs = [];
        if (sets.Count == 0)
        {
            (string first, string then) = isOrder ? ("first", "then") : ("with-rsc", "rsc");
            pairs.Add((CibDocument.Text(constraint, first), CibDocument.Text(constraint, then)));
        }

        // In a colocation, a member depends on the one before it, but a set on the one after it.
        string?[] before = [];
        foreach (XElement set in isOrder ? sets : Enumerable.Reverse(sets))
        {
            string?[] ids = [.. set.Elements("resource_ref").Select(each => CibDocument.Text(each, "id"))];
            pairs.AddRange(before.SelectMany(earlier => ids.Select(later => (earlier, later))));
            if (PacemakerValues.Boolean(CibDocument.Text(set, "sequential")) != false)
            {
                pairs.AddRange(ids.Zip(ids.Skip(1)));
            }

            before = ids;
        }

        return pairs.TrueForAll(pair => resources.Contains(pair.First) && resources.Contains(pair.Then))
            ? pairs.ConvertAll(pair => new ResourceTie(constraint, resources[pair.First].First(), resources[pair.Then].First()))
            : [];
    }

    /// <summary>The resources that a colocation of -INFINITY keeps on different nodes; none if it means anything else.</summary>
    public static List<XElement> KeptApart(XElement constraint, CibDocument cib, ILookup<string?, XElement> resources)
    {
        List<XElement> sets =
            [.. constraint.Elements("resource_set").Select(set => cib.Referenced(set, "id-ref", "resource_set") ?? set)];
        if (constraint.Name != "rsc_colocation" || CibDocument.Score(constraint) != -PacemakerValues.Infinity
            || sets.Count > 1 || sets.Elements().Skip(MaxMembers).Any() || constraint.Descendants("rule").Any()
            || sets.Exists(set => PacemakerValues.Boolean(CibDocument.Text(set, "sequential")) == false)
            || !sets.Append(constraint).Attributes().All(each => each.Name == "score"
                ? PacemakerValues.Score(each.Value) == -PacemakerValues.Infinity
                : IsPlain(each, isOrder: false)))
        {
            return [];
        }

        string?[] ids = sets is [var only]
            ? [.. only.Elements("resource_ref").Select(each => CibDocument.Text(each, "id"))]
            : [CibDocument.Text(constraint, "with-rsc"), CibDocument.Text(constraint, "rsc")];
        return ids.All(resources.Contains) ? [.. ids.Select(id => resources[id].First())] : [];
    }

    private static bool IsPlain(XAttribute option, bool isOrder) => (option.Name.LocalName, option.Value) switch
    {
        ("id" or "first" or "then" or "rsc" or "with-rsc" or "sequential" or "symmetrical", _) => true,
        ("first-action" or "then-action" or "action", "start") or ("rsc-role" or "with-rsc-role" or "role", "Started") => true,
        ("kind", "Mandatory" or "Optional") or ("node-attribute", "#uname") or ("ordering", "group") => true,
        ("require-all" or "influence", _) => PacemakerValues.Boolean(option.Value) == true,
        ("score", _) => PacemakerValues.Score(option.Value) >= (isOrder ? 0 : PacemakerValues.Infinity),
        _ => false,
    };
}
