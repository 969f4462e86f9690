using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Finds the groups and primitives that colocations keep on one node, their order, and the clones they need.</summary>
internal sealed class ResourceTies
{
    private const int MaxMembers = 32;

    private readonly CibDocument _cib;
    private readonly List<XElement> _resources;
    private readonly ILookup<XElement, ResourceTie> _byResource;
    private readonly ILookup<XElement, (XElement Constraint, List<XElement> Resources)> _apart;

    public ResourceTies(CibDocument cib, PacemakerConfig pacemaker)
    {
        (_cib, _resources) = (cib, pacemaker.Resources);
        ILookup<string?, XElement> byId = cib.Configuration.Elements("resources").Descendants()
            .Where(each => each.Name.LocalName is "primitive" or "group" or "clone")
            .ToLookup(each => CibDocument.Text(each, "id"));
        List<ResourceTie> ties = [.. pacemaker.Constraints.SelectMany(each => ResourceTie.Of(each, cib, byId))];
        _byResource = ties.Select(tie => (End: tie.First, Tie: tie)).Concat(ties.Select(tie => (End: tie.Then, Tie: tie)))
            .ToLookup(each => Outermost(each.End), each => each.Tie);
        _apart = (
            from constraint in pacemaker.Constraints
            let resources = ResourceTie.KeptApart(constraint, cib, byId).ConvertAll(Outermost)
            where resources.TrueForAll(RunsOnce)
            from resource in resources
            select (Resource: resource, Entry: (constraint, resources))).ToLookup(each => each.Resource, each => each.Entry);
    }

    /// <summary>The colocations that keep a chain away from other groups and primitives, each with those.</summary>
    public IEnumerable<(XElement Constraint, List<XElement> Others)> ApartFrom(List<XElement> chain) => chain
        .SelectMany(each => _apart[each]).Where(each => each.Resources.Count(chain.Contains) == 1)
        .Select(each => (each.Constraint, each.Resources.FindAll(resource => !chain.Contains(resource))));

    /// <summary>All outermost resources, with those that must share a node in one list.</summary>
    public IEnumerable<List<XElement>> Chains()
    {
        HashSet<XElement> seen = [];
        foreach (XElement resource in _resources.Where(seen.Add))
        {
            List<XElement> chain = [resource];
            for (int at = 0; at < chain.Count && RunsOnce(resource); at++)
            {
                chain.AddRange(_byResource[chain[at]].Where(tie => !tie.IsOrder)
                    .SelectMany(tie => new[] { Outermost(tie.First), Outermost(tie.Then) }).Where(RunsOnce).Where(seen.Add));
            }

            yield return [.. chain.InDocumentOrder()];
        }
    }

    /// <summary>The clones without which a chain does not run.</summary>
    public List<XElement> ClonesOf(List<XElement> chain) =>
    [
        .. TiesOf(chain).Where(tie => !tie.IsOptional).Select(tie => Outermost(tie.First))
            .Where(each => each.Name == "clone").Distinct(),
    ];

    /// <summary>The orders and colocations that a service of the chain and its conditions stand for.</summary>
    public HashSet<XElement> Covered(List<XElement> chain)
    {
        HashSet<XElement> known = [.. chain, .. ClonesOf(chain)];
        bool IsCovered(ResourceTie tie) => known.Contains(Outermost(tie.First)) && known.Contains(Outermost(tie.Then))
            && (tie.IsOrder || RunsOnce(Outermost(tie.Then)));
        return
        [
            .. TiesOf(chain).GroupBy(tie => tie.Constraint).Where(ties => ties.All(IsCovered)).Select(ties => ties.Key),
            .. ApartFrom(chain).Select(each => each.Constraint),
        ];
    }

    /// <summary>The primitives of a chain in start order.</summary>
    /// <exception cref="ServiceRefusedException">There is no such order.</exception>
    public List<XElement> Ordered(List<XElement> chain, Notes notes)
    {
        List<XElement> left = [.. chain.DescendantsAndSelf("primitive")];
        if (left.Count > MaxMembers)
        {
            throw new ServiceRefusedException($"A service has at most {MaxMembers} resources.", ServiceRefusedException.Correct);
        }

        List<ResourceTie> ties = [.. TiesOf(chain)];
        bool Awaits(XElement member, bool byOrder) => ties.Exists(tie => tie.IsOrder == byOrder
            && Holds(tie.Then, member) && left.Exists(other => other != member && Holds(tie.First, other)));
        bool IsReady(XElement member) => !Awaits(member, byOrder: true)
            && (member.Parent!.Name != "group" || !member.ElementsBeforeSelf().Any(left.Contains));

        List<XElement> ordered = [];
        while (left.Count > 0)
        {
            List<XElement> ready = left.FindAll(IsReady);
            XElement next = ready.Find(each => !Awaits(each, byOrder: false)) ?? ready.FirstOrDefault()
                ?? throw new ServiceRefusedException("Its orders contradict each other.", ServiceRefusedException.Correct);
            if (ready.Count > 1)
            {
                notes.Changed(
                    _cib.PlaceOf(next),
                    $"order of {CibDocument.Label(next)}",
                    "The constraints leave it open. A service starts its resources in turn, and restarts all after a failed one.",
                    "Review the order in services.yaml.");
            }

            ordered.Add(next);
            left.Remove(next);
        }

        ties.FindAll(tie => tie.IsOrder).ForEach(tie => NoteDifference(tie, notes));
        return ordered;
    }

    private static XElement Outermost(XElement resource) => resource.AncestorsAndSelf().First(IsOutermost);

    private static bool IsOutermost(XElement resource) => resource.Parent!.Name == "resources";

    private static bool RunsOnce(XElement resource) => resource.Name.LocalName is "primitive" or "group";

    private static bool Holds(XElement resource, XElement member) => resource == member || resource == member.Parent;

    private IEnumerable<ResourceTie> TiesOf(List<XElement> chain) => chain.SelectMany(each => _byResource[each]).Distinct();

    private void NoteDifference(ResourceTie order, Notes notes)
    {
        (Place place, string label) = (_cib.PlaceOf(order.Constraint), CibDocument.Label(order.Constraint));
        if (!RunsOnce(Outermost(order.Then)))
        {
            notes.Dropped(
                place,
                label,
                "The clone started after the service. As a condition, it must run before it.",
                "If it listens on the service's address, set the sysctl ip_nonlocal_bind, or let it listen on all addresses.");
        }
        else if (order.IsOptional || PacemakerValues.Boolean(CibDocument.Text(order.Constraint, "symmetrical")) == false)
        {
            notes.Changed(
                place,
                label,
                "It is optional, or only for starts. A service always starts in its order, and stops in reverse.",
                "Check that the later resource may be restarted with the earlier one.");
        }
    }
}
