using System.Globalization;
using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Fencing.Exec.Catalog;
using Cluster.Membership;
using static Cluster.Api.Cli.Import.Translation.ServiceRefusedException;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>One primitive, with what it inherits from its template, its group and the defaults.</summary>
internal sealed class ResourceTranslation
{
    private const string Instance = "instance_attributes";
    private const string Meta = "meta_attributes";
    private const string CheckLevel = "OCF_CHECK_LEVEL";
    private const int MaxName = 48;
    private const int MaxValue = 4096;
    private const long DefaultTimeoutMs = 20_000;

    private readonly CibDocument _cib;
    private readonly Notes _notes;
    private readonly SortedDictionary<string, string> _plain = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Secret> _secrets = new(StringComparer.Ordinal);

    /// <exception cref="ServiceRefusedException">It has no equivalent.</exception>
    public ResourceTranslation(CibDocument cib, XElement primitive, Func<string, string, string?> cibSecret, Notes notes)
    {
        _cib = cib;
        _notes = notes;
        Id = cib.Required(primitive, "id");
        XElement? template = cib.Referenced(primitive, "template", "template");
        XElement[] own = template is null ? [primitive] : [primitive, template];
        XElement[] owners = [.. own, .. primitive.Ancestors("group"), .. cib.Configuration.Elements("rsc_defaults")];
        SettingBag parameters = Inherited(owners, Instance);
        ResourceSpec program = ResourceAgents.Translate(cib, template ?? primitive, Id, name => parameters.Peek(name)?.Value);
        foreach (Setting parameter in parameters.All)
        {
            if (program.Agent is null)
            {
                notes.Dropped(parameter.Place, Subject(parameter), "Only OCF agents get parameters.", "Nothing is needed.");
                continue;
            }

            AddParameter(parameter, cibSecret);
        }

        if (cib.Required(template ?? primitive, "class").Equals("service", StringComparison.OrdinalIgnoreCase))
        {
            notes.Changed(
                cib.PlaceOf(primitive),
                $"class of {Id}",
                "Pacemaker chose between an init script and a unit on each node. The unit is used.",
                "Check with 'systemctl cat' that it exists.");
        }

        // A group that is stopped or unmanaged counts, whatever its members say.
        SettingBag meta = Inherited(owners, Meta);
        foreach (Setting setting in meta.All.Concat(Inherited(primitive.Ancestors("group"), Meta).All))
        {
            CheckMeta(setting);
        }

        Stickiness = Count(meta.Peek("resource-stickiness"));
        Threshold = Count(meta.Peek("migration-threshold"));
        HasUtilization = owners.Elements("utilization").Any();

        SettingBag? monitor = Operation(own, "monitor");
        SettingBag stop = Operation(own, "stop")!;
        CheckEveryMs = Milliseconds(monitor?.Peek("interval"));
        Blocks = "block".Equals(stop.Peek("on-fail")?.Value, StringComparison.OrdinalIgnoreCase);
        Spec = program with
        {
            Name = NameOf(cib, primitive, notes),
            Parameters = _plain,
            Secrets = _secrets.ToDictionary(secret => secret.Key, _ => ""),
            StartTimeoutMs = Milliseconds(Operation(own, "start")!.Peek("timeout")) ?? DefaultTimeoutMs,
            StopTimeoutMs = Milliseconds(stop.Peek("timeout")) ?? DefaultTimeoutMs,
            CheckTimeoutMs = monitor is null ? null : Milliseconds(monitor.Peek("timeout")) ?? DefaultTimeoutMs,
        };
    }

    public string Id { get; }

    /// <summary>Its secrets refer to no file yet.</summary>
    public ResourceSpec Spec { get; }

    public long Stickiness { get; }

    /// <summary>Its <c>migration-threshold</c>; 0 if it has none.</summary>
    public int Threshold { get; }

    /// <summary>Null if it has no recurring monitor.</summary>
    public long? CheckEveryMs { get; }

    /// <summary>Whether its stop has <c>on-fail=block</c>.</summary>
    public bool Blocks { get; }

    public bool HasUtilization { get; }

    /// <summary>Whether it or its group has <c>target-role=Stopped</c>.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>The id of a group or primitive, as a name for a service or resource.</summary>
    public static string NameOf(CibDocument cib, XElement resource, Notes notes)
    {
        string id = cib.Required(resource, "id");
        if (ServiceNames.IsName(id))
        {
            return id;
        }

        string valid = string.Concat(id.Select(each => char.IsAsciiLetterOrDigit(each) || each == '_' ? each : '-'));
        string name = string.Concat((char.IsAsciiLetterOrDigit(valid[0]) ? valid : $"r{valid}").Take(MaxName));
        notes.Changed(
            cib.PlaceOf(resource), CibDocument.Label(resource), $"A name has {ServiceNames.Rule}.", $"It is called {name}.");
        return name;
    }

    /// <summary>Adds its secret files to the import, and refers to them.</summary>
    public ResourceSpec WithSecretFiles(ImportedCluster cluster) => Spec with
    {
        Secrets = _secrets.ToDictionary(
            each => each.Key, each => DeviceNames.Refer(each.Value, $"{Spec.Name}-{each.Key}", $"{each.Key} of {Id}", cluster)),
    };

    private SettingBag Inherited(IEnumerable<XElement> owners, string kind)
    {
        var all = new SettingBag(_cib.PlaceOf(_cib.Configuration));
        foreach ((SettingBag pairs, string? doubt) in owners.Select(owner => _cib.Pairs(owner, kind)))
        {
            all.Inherit(doubt is null ? pairs.All : throw new ServiceRefusedException(doubt, Remove));
        }

        return all;
    }

    private void AddParameter(Setting setting, Func<string, string, string?> cibSecret)
    {
        bool isKept = setting.Value == AgentParameters.CibSecretMark;
        string? value = isKept ? cibSecret(Id, setting.Name) : setting.Value;
        if (value is not null && (value.Length > MaxValue || value.Any(each => char.IsControl(each) || each == '\uFFFD')))
        {
            throw new ServiceRefusedException(
                $"{Subject(setting)} is not one line of UTF-8 with at most {MaxValue} characters.", Correct);
        }

        bool isSecret = isKept || ServiceSecrets.IsLikely(setting.Name, setting.Value)
            || (value is not ("true" or "false") && KnownAgent.IsSecret(setting.Name));
        if (isSecret && value is not "")
        {
            string origin = $"the file {AgentParameters.CibSecretFolder}/{Id}/{setting.Name} of a node";
            _secrets[setting.Name] = new Secret(value, origin, setting.Place);
            return;
        }

        _plain[setting.Name] = value ?? "";
    }

    private void CheckMeta(Setting setting)
    {
        bool? truth = PacemakerValues.Boolean(setting.Value);
        switch (setting.Name)
        {
            case "resource-stickiness" or "migration-threshold" or "description":
            case "target-role" when setting.Value.Equals("Started", StringComparison.OrdinalIgnoreCase):
            case "is-managed" or "ordered" or "collocated" or "critical" when truth == true:
            case "maintenance" or "allow-migrate" when truth == false:
            case "multiple-active" when setting.Value == "stop_start":
            case "failure-timeout" when PacemakerValues.Duration(setting.Value) == TimeSpan.Zero:
                break;
            case "target-role" when setting.Value.Equals("Stopped", StringComparison.OrdinalIgnoreCase):
                IsStopped = true;
                break;
            case "is-managed" or "maintenance":
                throw new ServiceRefusedException(
                    $"By {Subject(setting)} it is unmanaged, but 'service apply' would start or stop it.", Remove);
            case "failure-timeout":
                _notes.Changed(
                    setting.Place,
                    Subject(setting),
                    "The times are fixed: a service that runs nowhere is tried again within a minute. Otherwise a failure is "
                        + "forgotten after ten healthy minutes, unless the service has 'failback'.",
                    "To allow a node again at once, run 'clusterctl service start'.");
                break;
            case "allow-migrate" when truth == true:
                _notes.Changed(
                    setting.Place,
                    Subject(setting),
                    "There is no live migration: a move stops the resource, and starts it on the other node.",
                    "Plan for that downtime, and review 'failback' in services.yaml.");
                break;
            case "priority" or "requires":
                _notes.Dropped(
                    setting.Place,
                    Subject(setting),
                    "All services rank alike, and each starts only with quorum and after fencing.",
                    "Check that it is not needed.");
                break;
            default:
                throw new ServiceRefusedException($"The meta attribute {Subject(setting)} has no equivalent.", Remove);
        }
    }

    /// <summary>An operation's options, with the defaults. Null only for a monitor that does not recur.</summary>
    private SettingBag? Operation(XElement[] own, string name)
    {
        // The primitive's operations replace its template's. Those for the roles of a promotable clone never run.
        List<XElement> defined = own.Select(owner => owner.Elements("operations")
                .Select(list => _cib.Referenced(list, "id-ref", "operations") ?? list).Elements("op")
                .Where(op => CibDocument.Text(op, "name") == name
                    && CibDocument.Text(op, "role") is not ("Promoted" or "Master" or "Unpromoted" or "Slave"))
                .ToList())
            .FirstOrDefault(list => list.Count > 0) ?? [];
        bool hasLevels = name == "monitor" && defined.DistinctBy(LevelOf).Count() == defined.Count;

        // crmsh stores the 'depth' of an agent's advice as a parameter, which no agent reads.
        if ((defined.Count > 1 && !hasLevels)
            || Inherited(defined, Instance).All.Any(each => each.Name != "depth" && !(hasLevels && each.Name == CheckLevel)))
        {
            throw new ServiceRefusedException(
                $"{Id} has several {name} operations of one level, or one with parameters other than a check level.", Remove);
        }

        return name == "monitor" ? Monitor(defined) : Options(defined, name);
    }

    /// <summary>The deepest of the monitors that recur, at the shortest of their intervals.</summary>
    private SettingBag? Monitor(List<XElement> defined)
    {
        List<(int Level, SettingBag Options)> monitors =
        [
            .. from operation in defined
               let options = Options([operation], "monitor")
               where options is not null
               orderby LevelOf(operation) descending
               select (LevelOf(operation), options!),
        ];
        if (monitors.Count == 0)
        {
            return null;
        }

        (int level, SettingBag deepest) = monitors[0];
        if (level > 0)
        {
            deepest.Set(monitors.Select(each => each.Options.Peek("interval")).MinBy(Milliseconds)!);
            _plain[CheckLevel] = level.ToString(CultureInfo.InvariantCulture);
            _notes.Changed(
                _cib.PlaceOf(defined[0]),
                $"check level of {Id}",
                "A resource has one level, for all but its stop. The deepest is used, at the shortest interval.",
                $"Review {CheckLevel} and checkEvery in services.yaml.");
        }

        return deepest;
    }

    private int LevelOf(XElement operation) => Count(Inherited([operation], Instance).Peek(CheckLevel));

    private SettingBag? Options(List<XElement> defined, string name)
    {
        var options = new SettingBag(_cib.PlaceOf(_cib.Configuration));
        options.Inherit(
            defined.Attributes().Select(each => new Setting(each.Name.LocalName, each.Value, _cib.PlaceOf(each.Parent!))));
        options.Inherit(Inherited(defined.Concat(_cib.Configuration.Elements("op_defaults")), Meta).All);
        if (name == "monitor" && (Milliseconds(options.Peek("interval")) is null or 0
            || PacemakerValues.Boolean(options.Peek("enabled")?.Value) == false))
        {
            return null;
        }

        if (name == "monitor" && options.Take("start-delay") is { } delay && Milliseconds(delay) > 0)
        {
            _notes.Dropped(
                delay.Place,
                Subject(delay),
                "The first check follows the start after checkEvery.",
                "Raise checkEvery if the resource is not ready by then.");
        }

        return options.Rest.FirstOrDefault(option => !IsPlain(option, name)) is { } other
            ? throw new ServiceRefusedException($"For {name}, the value of {Subject(other)} has no equivalent.", Remove)
            : options;
    }

    private static bool IsPlain(Setting option, string operation) => (option.Name, option.Value.ToUpperInvariant()) switch
    {
        ("id" or "name" or "description" or "interval" or "timeout" or "record-pending", _) or ("role", "STARTED") => true,
        ("enabled", _) => PacemakerValues.Boolean(option.Value) == true,
        ("start-delay", _) => PacemakerValues.Duration(option.Value) == TimeSpan.Zero,
        ("on-fail", "FENCE" or "BLOCK") => operation == "stop",
        ("on-fail", "RESTART") => operation != "stop",
        _ => false,
    };

    private long? Milliseconds(Setting? setting) => setting is null ? null
        : PacemakerValues.Duration(setting.Value) is { } time ? (long)time.TotalMilliseconds
        : throw new ServiceRefusedException($"{Subject(setting)} at line {setting.Place.Line} is no duration.", Correct);

    private int Count(Setting? setting) => setting is null ? 0
        : PacemakerValues.Score(setting.Value) is >= 0 and int count ? count
        : throw new ServiceRefusedException($"{Subject(setting)} is no number from 0 to INFINITY.", Correct);

    private string Subject(Setting setting) =>
        Setting.IsName(setting.Name) ? $"'{setting.Name}' of {Id}" : $"the pair at line {setting.Place.Line}";
}
