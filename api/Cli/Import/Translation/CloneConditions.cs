using System.Globalization;
using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;
using static Cluster.Api.Cli.Import.Translation.ServiceRefusedException;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>The conditions of one service: the clones that it runs beside, and those whose attribute a rule asks about.</summary>
internal sealed class CloneConditions(CibDocument cib, Notes notes)
{
    private const string Instance = "instance_attributes";
    private const string Meta = "meta_attributes";
    private const int MaxHosts = 8;

    public List<ConditionSpec> All { get; } = [];

    /// <summary>The clones that the conditions replace.</summary>
    public HashSet<XElement> Clones { get; } = [];

    /// <exception cref="ServiceRefusedException">No condition can show whether it runs.</exception>
    public void AddClone(XElement clone)
    {
        List<ConditionSpec?> conditions = [.. clone.Descendants("primitive").Select(ConditionOf)];
        if (!IsPlain(clone) || conditions.Contains(null))
        {
            throw new ServiceRefusedException(
                $"A constraint ties it to {CibDocument.Label(clone)}, which is promotable, unique or stopped, or has an agent "
                    + "that no condition stands for.",
                "If systemd can run that on each node, change its class to systemd in a copy of the CIB, and import that.");
        }

        Add(clone, conditions.OfType<ConditionSpec>());
        notes.ActionNeeded(
            cib.PlaceOf(clone),
            CibDocument.Label(clone),
            "It becomes a condition, which is only checked: the cluster neither starts nor restarts it, nor passes it "
                + "parameters. If no node meets a condition, a service stays where it is.",
            "Have systemd start it on the nodes where it ran, and check the names under 'conditions' in services.yaml.");
    }

    /// <returns>False unless the rule keeps the service from nodes on which a cloned ping or ethmonitor fails.</returns>
    public bool TryAddRule(XElement rule, string attribute)
    {
        if (cib.Configuration.Elements("resources").Elements("clone").Where(IsPlain).Elements("primitive")
            .Where(each => AttributeOf(each) == attribute).ToList() is not [var monitor])
        {
            return false;
        }

        bool isLink = Definition(monitor, "type") == "ethmonitor";
        string key = isLink ? "interface" : "host_list";
        string[] targets = Value(monitor, Instance, key)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (targets.Length is 0 or > MaxHosts)
        {
            throw new ServiceRefusedException($"{CibDocument.Label(monitor)} needs 1 to {MaxHosts} names in '{key}'.", Correct);
        }

        // The attribute is the number of targets that work, times the multiplier.
        long multiplier = PacemakerValues.Integer(Value(monitor, Instance, "multiplier")) ?? 1;
        bool[] holds =
        [
            .. Enumerable.Range(0, targets.Length + 1)
                .Select(count => LocationRule.Holds(rule, (count * multiplier).ToString(CultureInfo.InvariantCulture))),
        ];
        bool bans = CibDocument.Score(rule) == -PacemakerValues.Infinity && holds[0] && !holds[^1];
        bool prefers = CibDocument.Text(rule, "score-attribute") == attribute && multiplier > 0 && holds.Skip(1).All(yes => yes);
        bool needsOne = prefers || (bans && !holds.Skip(1).Any(yes => yes));
        if (!needsOne && !(bans && holds.SkipLast(1).All(yes => yes)))
        {
            return false;
        }

        Add(
            monitor.Parent!,
            targets.Chunk(needsOne ? MaxHosts : 1)
                .Select(some => isLink ? new ConditionSpec { Link = some[0] } : new ConditionSpec { Ping = some }));
        notes.Changed(
            cib.PlaceOf(monitor.Parent!),
            CibDocument.Label(monitor.Parent!),
            $"It becomes a condition with the default timing, which takes only its '{key}'. "
                + (prefers ? "Nodes are no longer ranked: one answer is enough, and is required. " : "")
                + "If no node meets a condition, a service stays where it is.",
            "To change the timing, set 'every', 'timeout', 'fall' and 'rise' in services.yaml.");
        return true;
    }

    private void Add(XElement clone, IEnumerable<ConditionSpec> conditions)
    {
        static string Key(ConditionSpec each) => $"{each.Unit}|{each.Link}|{string.Join(' ', each.Check ?? each.Ping ?? [])}";
        Clones.Add(clone);
        foreach (ConditionSpec condition in conditions.Where(each => !All.Exists(other => Key(other) == Key(each))))
        {
            All.Add(condition);
        }
    }

    private ConditionSpec? ConditionOf(XElement primitive)
    {
        string type = Definition(primitive, "type");
        string? Parameter(string name) => Value(primitive, Instance, name);
        return (Definition(primitive, "class").ToUpperInvariant(), type) switch
        {
            ("SYSTEMD" or "SERVICE", _) or ("OCF", "haproxy" or "nginx" or "lvmlockd") =>
                new ConditionSpec { Unit = ResourceAgents.UnitOf(type) },
            ("LSB", _) => new ConditionSpec { Check = [ResourceAgents.InitScriptOf(type), "status"] },
            ("OCF", "controld" or "o2cb") => new ConditionSpec { Unit = "cluster-dlmd.service" },
            ("OCF", "Filesystem") when Parameter("directory") is { } folder =>
                new ConditionSpec { Check = ["/bin/mountpoint", "-q", folder] },
            ("OCF", "LVM-activate") when Parameter("vgname") is { } volumes =>
                new ConditionSpec { Check = ["/usr/bin/test", "-e", Path.Join("/dev", volumes, Parameter("lvname"))] },
            _ => null,
        };
    }

    private string? AttributeOf(XElement primitive) => Definition(primitive, "type") switch
    {
        "ping" or "pingd" => Value(primitive, Instance, "name") ?? "pingd",
        "ethmonitor" => Value(primitive, Instance, "name") ?? $"ethmonitor-{Value(primitive, Instance, "interface")}",
        _ => null,
    };

    private bool IsPlain(XElement clone) => clone.Descendants("primitive").All(each =>
        PacemakerValues.Boolean(Value(each, Meta, "promotable")) != true
        && PacemakerValues.Boolean(Value(each, Meta, "globally-unique")) != true
        && !"Stopped".Equals(Value(each, Meta, "target-role"), StringComparison.OrdinalIgnoreCase));

    private string Definition(XElement primitive, string attribute) => cib.Required(TemplateOf(primitive), attribute);

    private XElement TemplateOf(XElement primitive) => cib.Referenced(primitive, "template", "template") ?? primitive;

    private string? Value(XElement primitive, string kind, string name) =>
        primitive.Ancestors().Prepend(TemplateOf(primitive)).Prepend(primitive).Select(owner => cib.Pairs(owner, kind))
            .Select(set => set.Doubt is { } doubt ? throw new ServiceRefusedException(doubt, Remove) : set.Pairs.Peek(name))
            .FirstOrDefault(setting => setting is not null)?.Value;
}
