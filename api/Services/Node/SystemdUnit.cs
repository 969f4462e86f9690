namespace Cluster.Api.Supervision;

/// <summary>What <c>systemctl show</c> prints of a unit.</summary>
internal sealed class SystemdUnit(string name, string text)
{
    private const string Properties = "--property=Id,LoadState,UnitFileState,FragmentPath,ActiveState,Job,ControlGroup,Type,"
        + "ExecStart,ExecStop,ExecStopPost,KillMode,SendSIGKILL,ConsistsOf,BoundBy,PropagatesStopTo,PartOf,Wants,Requires,"
        + "ExecStartPre,ExecStartPost,TimeoutStartUSec,TimeoutStopUSec,WantedBy,RequiredBy,UpheldBy,TriggeredBy,BindsTo,Upholds,"
        + "Triggers,Conflicts,ConflictedBy,StopPropagatedFrom";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    private readonly ILookup<string, string> _values =
        text.Split('\n').Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1]);

    public string Name => this["Id"] is { Length: > 0 } id ? id : name;

    /// <summary>The units that are declared to stop with it.</summary>
    public IEnumerable<string> Parts => Units("ConsistsOf").Union(Units("BoundBy")).Union(Units("PropagatesStopTo"));

    /// <summary>The units that start with it.</summary>
    public IEnumerable<string> Started => Units("Wants").Union(Units("Requires"));

    /// <summary>The loaded units whose start or event starts it.</summary>
    public IEnumerable<string> Starters => Units("WantedBy RequiredBy BoundBy UpheldBy TriggeredBy");

    /// <summary>The units that it starts or stops, or that start or stop it.</summary>
    public IEnumerable<string> Tied => Starters.Union(Started).Union(Parts)
        .Union(Units("BindsTo Upholds Triggers Conflicts ConflictedBy PartOf StopPropagatedFrom"));

    /// <summary>Whether it is a socket, timer or path unit that would start another at its next event.</summary>
    public bool IsWaiting => this["ActiveState"] == "active" && Path.GetExtension(Name) is ".socket" or ".timer" or ".path";

    /// <summary>Empty if it has no such property.</summary>
    public string this[string property] => string.Join('\n', _values[property]);

    public static bool RunsPrograms(string unit) => Path.GetExtension(unit) is ".service" or ".scope";

    /// <summary>Whether systemd is rebooting or powering off the machine. False if it does not answer.</summary>
    public static async Task<bool> IsMachineStoppingAsync(ResourcePrograms programs) => (await programs
        .OutputOfAsync(programs.Find(ResourcePrograms.Systemctl), ["show", "--property=SystemState"], s_timeout)
        .ConfigureAwait(false))?.Trim() == "SystemState=stopping";

    /// <returns>Null if systemd does not answer.</returns>
    public static async Task<SystemdUnit[]?> ReadAsync(string[] names, ResourcePrograms programs)
    {
        string? output = await programs
            .OutputOfAsync(programs.Find(ResourcePrograms.Systemctl), ["show", Properties, "--", .. names], s_timeout)
            .ConfigureAwait(false);
        return output?.TrimEnd().Split("\n\n") is { } texts && texts.Length == names.Length
            ? [.. names.Zip(texts, (each, lines) => new SystemdUnit(each, lines))]
            : null;
    }

    /// <summary>The units in one or more properties. systemctl quotes a name with escapes, and doubles its backslashes.</summary>
    public IEnumerable<string> Units(string properties) => properties.Split(' ')
        .SelectMany(property => this[property].Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(unit => unit.Trim('"').Replace(@"\\", @"\", StringComparison.Ordinal));
}
