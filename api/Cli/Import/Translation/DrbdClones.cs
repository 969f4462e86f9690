using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>
/// Pacemaker runs DRBD as a promotable clone, and ties other resources to its promoted instance. This rewrites such a clone into
/// a primitive that stands for that instance, so that the usual rules make it the first resource of a service.
/// </summary>
internal static class DrbdClones
{
    private const string Meta = "meta_attributes";
    private const string DefaultFile = "/etc/drbd.conf";

    public static void Rewrite(CibDocument cib, PacemakerConfig pacemaker, Notes notes)
    {
        foreach (XElement clone in pacemaker.Resources)
        {
            string? id = CibDocument.Text(clone, "id");
            List<XAttribute> uses = [.. pacemaker.Constraints.SelectMany(constraint => UsesOf(constraint, id))];
            if (ParametersOf(cib, clone) is not { } parameters || parameters.Peek("drbd_resource")?.Value is not { } resource
                || !uses.TrueForAll(IsOfPromoted)
                || !uses.Exists(use => use.Parent!.AncestorsAndSelf("rsc_colocation").Any()))
            {
                continue;
            }

            if (parameters.Peek("drbdconf") is { Value: not DefaultFile } file)
            {
                notes.ActionNeeded(
                    file.Place,
                    file.Name,
                    $"The agent and DRBD's own units read only {DefaultFile}.",
                    $"Move {resource} to /etc/drbd.d, and remove the parameter. Then import a new copy of the CIB.");
                continue;
            }

            XElement[] locations =
                [.. pacemaker.Constraints.Where(each => each.Name == "rsc_location" && CibDocument.Text(each, "rsc") == id)];
            if (Array.Find(locations, IsOfHandler) is { } outdated)
            {
                notes.ActionNeeded(
                    cib.PlaceOf(outdated),
                    CibDocument.Label(outdated),
                    $"Pacemaker's handler has recorded that one node lacks the current data of {resource}.",
                    "Let DRBD connect and resynchronize, which removes the constraint. Then import a new copy of the CIB.");
                continue;
            }

            notes.ActionNeeded(
                cib.PlaceOf(clone),
                CibDocument.Label(clone),
                "The cluster only promotes and demotes DRBD, which must run on both nodes, and needs another fence-peer handler.",
                $"Set the handler of {resource} as in 'An existing resource' on the manual's page on DRBD. Keep its disks.");
            uses.ForEach(use => RoleOf(use)?.Remove());
            locations.DescendantsAndSelf().Attributes("role").Where(role => role.Value is "Master" or "Promoted").Remove();
            clone.Name = "primitive";
            clone.SetAttributeValue("class", "ocf");
            clone.SetAttributeValue("provider", "clusterd");
            clone.SetAttributeValue("type", "drbd");
            cib.Refill(
                clone,
                Set("instance_attributes", DrbdResources.Parameter, resource),
                new XElement("operations", Operation("start", "120s"), Operation("stop", "100s")));
        }
    }

    /// <summary>The parameters of a DRBD clone that runs with one primary and at most two copies; null for any other.</summary>
    private static SettingBag? ParametersOf(CibDocument cib, XElement clone)
    {
        if (clone.Name.LocalName is not ("clone" or "master") || clone.Elements("primitive").ToList() is not [var primitive]
            || (CibDocument.Text(primitive, "provider"), CibDocument.Text(primitive, "type")) is not ("linbit", "drbd"))
        {
            return null;
        }

        (SettingBag Pairs, string? Doubt)[] sets =
            [cib.Pairs(clone, Meta), cib.Pairs(primitive, Meta), cib.Pairs(primitive, "instance_attributes")];
        bool isPlain = sets.All(set => set.Doubt is null) && sets[..2].SelectMany(set => set.Pairs.All).All(IsUsual);
        return isPlain ? sets[2].Pairs : null;
    }

    private static bool IsOfHandler(XElement location) =>
        CibDocument.Text(location, "id")?.StartsWith("drbd-fence-by-handler", StringComparison.Ordinal) == true;

    private static bool IsUsual(Setting meta) => meta.Name switch
    {
        "master-max" or "promoted-max" => meta.Value == "1",
        "clone-max" => meta.Value == "2",
        "target-role" => meta.Value.ToUpperInvariant() is "STARTED" or "MASTER" or "PROMOTED",
        "is-managed" => PacemakerValues.Boolean(meta.Value) == true,
        "maintenance" or "globally-unique" => PacemakerValues.Boolean(meta.Value) == false,
        _ => true,
    };

    /// <summary>The attributes by which an order or a colocation names a resource.</summary>
    private static IEnumerable<XAttribute> UsesOf(XElement constraint, string? id) =>
        constraint.Attributes().Where(each => each.Name.LocalName is "rsc" or "with-rsc" or "first" or "then")
            .Concat(constraint.Descendants("resource_ref").Attributes("id"))
            .Where(each => each.Value == id && constraint.Name.LocalName is "rsc_order" or "rsc_colocation");

    private static bool IsOfPromoted(XAttribute use) => RoleOf(use)?.Value is "Master" or "Promoted" or "promote"
        && (use.Name != "id" || use.Parent!.Parent!.Elements("resource_ref").Count() == 1);

    /// <summary>The attribute that gives a use its role or action.</summary>
    private static XAttribute? RoleOf(XAttribute use) => use.Name == "id"
        ? use.Parent!.Parent!.Attribute(use.Parent.Ancestors("rsc_order").Any() ? "action" : "role")
        : use.Parent!.Attribute($"{use.Name}-{(use.Parent.Name == "rsc_order" ? "action" : "role")}");

    private static XElement Set(string kind, string name, string value) =>
        new(kind, new XElement("nvpair", new XAttribute("name", name), new XAttribute("value", value)));

    private static XElement Operation(string name, string timeout) =>
        new("op", new XAttribute("name", name), new XAttribute("timeout", timeout));
}
