using System.Globalization;
using System.Xml.Linq;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>Finds nodes, properties, fence devices, levels and resources in a CIB, and lists the rest.</summary>
internal sealed class CibReader
{
    private const string Instance = "instance_attributes";
    private const string Meta = "meta_attributes";

    private static readonly string[] s_inheritedMeta = ["target-role", "provides", "priority"];
    private static readonly string[] s_resourceKinds = ["primitive", "group", "clone", "master", "bundle", "template"];

    private readonly CibDocument _cib;
    private readonly PacemakerConfig _config;
    private readonly Notes _notes;
    private readonly Dictionary<string, StonithDevice> _devices = new(StringComparer.Ordinal);

    private CibReader(SourceText source, Notes notes)
    {
        _cib = new CibDocument(source);
        _config = new PacemakerConfig(source.Place, isCib: true) { Document = _cib };
        _notes = notes;
    }

    public static PacemakerConfig Read(SourceText source, Notes notes)
    {
        var reader = new CibReader(source, notes);

        // Constraints refer to devices, so they come last.
        foreach (XElement section in reader._cib.Configuration.Elements().OrderBy(each => each.Name == "constraints"))
        {
            reader.ReadSection(section);
        }

        return reader._config;
    }

    private static string Label(XElement element) => CibDocument.Label(element);

    private void ReadSection(XElement section)
    {
        if (section.Name == "crm_config")
        {
            _config.Properties.Inherit(Certain(section, "cluster_property_set", "cluster properties").All);
            return;
        }

        foreach (XElement element in section.Elements())
        {
            Place place = _cib.PlaceOf(element);
            switch (section.Name.LocalName)
            {
                case "nodes":
                    ReadNode(element);
                    break;
                case "resources":
                    ReadResource(element);
                    break;
                case "fencing-topology":
                    ReadLevel(element);
                    break;
                case "constraints":
                    ReadConstraint(element);
                    break;
                case "rsc_defaults" or "op_defaults":
                    // Each resource inherits them.
                    break;
                case "tags":
                    _notes.Resource(place, $"{section.Name.LocalName}: {Label(element)}");
                    break;
                case "alerts":
                    _notes.Dropped(place, Label(element), "Alert agents are not run.", "Use hooks, or the Prometheus alerts.");
                    break;
                case "acls":
                    _notes.Dropped(place, Label(element), "Access goes by roles.", "Issue tokens with 'clusterctl token issue'.");
                    break;
                default:
                    _notes.Dropped(
                        place, $"{section.Name.LocalName}: {Label(element)}", "The section is unknown.", "Check it by hand.");
                    break;
            }
        }
    }

    private void ReadNode(XElement node)
    {
        Place place = _cib.PlaceOf(node);
        string name = CibDocument.Text(node, "uname") ?? _cib.Required(node, "id");
        if (CibDocument.Text(node, "type") is "remote" or "ping")
        {
            _notes.Dropped(
                place, $"node {name}", "It is no full cluster node.", "Add it to cluster.yaml if it is to be a member.");
            return;
        }

        foreach (XElement utilization in node.Elements("utilization"))
        {
            _notes.Resource(_cib.PlaceOf(utilization), $"utilization of node {name}");
        }

        SettingBag attributes = Certain(node, Instance, $"attributes of node {name}");
        _config.Nodes.Add(new PacemakerNode(
            name, CibDocument.Text(node, "id") ?? "", place, _cib.Pairs(node, Instance).Doubt is null ? attributes : null));
    }

    private void ReadResource(XElement resource)
    {
        XElement? template = resource.Name == "primitive" ? _cib.Referenced(resource, "template", "template") : null;
        if (resource.Name == "primitive" && IsDevice(resource))
        {
            ReadDevice(resource, template);
        }
        else if (KernelAdvice(resource) is { } advice)
        {
            _notes.Resource(_cib.PlaceOf(resource), Label(resource), advice);
        }
        else if (resource.Descendants("primitive").Any() && resource.Descendants("primitive").All(IsDevice))
        {
            _notes.Dropped(
                _cib.PlaceOf(resource), Label(resource), "It only holds fence devices; any node may use them.",
                "Nothing is needed.");
        }
        else if (resource.Parent!.Name == "resources" && resource.Name != "template")
        {
            _config.Resources.Add(resource);
        }

        foreach (XElement child in resource.Elements().Where(each => s_resourceKinds.Contains(each.Name.LocalName)))
        {
            ReadResource(child);
        }
    }

    private bool IsDevice(XElement primitive) => "stonith".Equals(
        CibDocument.Text(_cib.Referenced(primitive, "template", "template") ?? primitive, "class"),
        StringComparison.OrdinalIgnoreCase);

    private (string Reason, string Advice)? KernelAdvice(XElement resource)
    {
        if (resource.Name != "primitive")
        {
            return resource.Descendants("primitive").ToList() is [_, ..] members
                && members.TrueForAll(member => KernelAdvice(member) is not null)
                ? ("It only starts the kernel's lock manager or its users.", "Follow the advice for each of its members.")
                : null;
        }

        XElement template = _cib.Referenced(resource, "template", "template") ?? resource;
        return KernelLockAdvice.ForResource(
            CibDocument.Text(template, "type"),
            name => resource.Elements(Instance).Concat(template.Elements(Instance)).Elements("nvpair")
                .Where(pair => CibDocument.Text(pair, "name") == name)
                .Select(pair => CibDocument.Text(pair, "value")).FirstOrDefault());
    }

    private void ReadDevice(XElement primitive, XElement? template)
    {
        Place place = _cib.PlaceOf(primitive);
        string id = _cib.Required(primitive, "id");
        XElement[] own = template is null ? [primitive] : [primitive, template];
        XElement[] parents =
        [
            .. primitive.Ancestors().TakeWhile(each => each.Name != "resources"), .. _cib.Configuration.Elements("rsc_defaults"),
        ];
        var device = new StonithDevice(id, _cib.Required(template ?? primitive, "type"), place)
        {
            Doubt = own.Concat(parents).Select(each => _cib.Pairs(each, Instance).Doubt).FirstOrDefault(each => each is not null),
        };
        _config.Add(device);
        _devices[id] = device;
        foreach (XElement owner in own.Concat(parents))
        {
            device.Parameters.Inherit(_cib.Pairs(owner, Instance).Pairs.All.Take(PacemakerConfig.MaxParameters + 1));
            SettingBag meta = Certain(owner, Meta, $"meta attributes of {Label(owner)}");
            device.Meta.Inherit(own.Contains(owner) ? meta.All : s_inheritedMeta.Select(meta.Peek).OfType<Setting>());
        }

        foreach (XElement operation in own.Elements("operations").Elements("op"))
        {
            device.Operations.Add(new StonithOperation(_cib.Required(operation, "name"), _cib.PlaceOf(operation)));
            device.Operations[^1].Options.Inherit(operation.Attributes().Where(each => each.Name != "name")
                .Select(each => new Setting(each.Name.LocalName, each.Value, _cib.PlaceOf(operation))));
        }

        foreach (XElement utilization in own.Elements("utilization"))
        {
            _notes.Resource(_cib.PlaceOf(utilization), $"utilization of {id}");
        }
    }

    private void ReadLevel(XElement level)
    {
        (LevelTarget kind, string target) =
            level.Attribute("target-pattern") is { } pattern ? (LevelTarget.Pattern, pattern.Value)
            : level.Attribute("target-attribute") is { } attribute
                ? (LevelTarget.Attribute, $"{attribute.Value}={_cib.Required(level, "target-value")}")
            : (LevelTarget.Name, _cib.Required(level, "target"));
        _config.Add(new StonithLevel(
            int.TryParse(_cib.Required(level, "index"), CultureInfo.InvariantCulture, out int index) ? index : 0,
            kind,
            target,
            _cib.Required(level, "devices").Split(',', StringSplitOptions.TrimEntries),
            _cib.PlaceOf(level)));
    }

    private void ReadConstraint(XElement constraint)
    {
        Place place = _cib.PlaceOf(constraint);
        if (constraint.Name != "rsc_location"
            || !_devices.TryGetValue(CibDocument.Text(constraint, "rsc") ?? "", out StonithDevice? device))
        {
            _config.Constraints.Add(constraint);
            return;
        }

        if (CibDocument.Score(constraint) < 0 && CibDocument.Text(constraint, "node") is { } node)
        {
            device.BannedOn.Add(node);
        }

        _notes.Dropped(
            place,
            $"constraint {CibDocument.Text(constraint, "id")} on {device.Id}",
            "Fence devices have no location: any node whose probe succeeds may use one, but never to fence itself.",
            "Check with 'clusterctl readiness' that enough nodes reach the device.");
    }

    // The pairs that hold without doubt; the doubt is listed.
    private SettingBag Certain(XElement owner, string kind, string subject)
    {
        (SettingBag pairs, string? doubt) = _cib.Pairs(owner, kind);
        if (doubt is not null)
        {
            _notes.Dropped(pairs.Place, subject, doubt, "Check that the imported values are the ones that you want.");
        }

        return pairs;
    }
}
