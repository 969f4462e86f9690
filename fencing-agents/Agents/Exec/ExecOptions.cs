using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>A device's parameters, checked.</summary>
/// <param name="Source">The device as it is configured.</param>
/// <param name="Executable">The agent's path.</param>
/// <param name="Plugs">What the targets are called at the device, where that differs from their names.</param>
/// <param name="Plug">What every target is called at the device; null when it depends on the target.</param>
/// <param name="Retries">How often an order is repeated that failed in a way that may pass.</param>
/// <param name="AllowMissingAsOff">Whether the agent may be told to take a target that the device does not know for one that is off.</param>
/// <param name="Settings">The agent's own parameters; the values of secret ones are references.</param>
internal sealed record ExecOptions(
    FenceDevice Source,
    string Executable,
    IReadOnlyDictionary<string, IReadOnlyList<string>> Plugs,
    string? Plug,
    int Retries,
    bool AllowMissingAsOff,
    IReadOnlyList<KeyValuePair<string, string>> Settings)
{
    private static readonly string[] Folders = ["/usr/sbin", "/usr/bin", "/sbin", "/bin", "/usr/local/sbin", "/usr/local/bin"];

    private const string FamilyPrefix = "fence_";

    // Not handed on to the agent. Agents write their names in lower case, so that none of theirs is meant.
    private static readonly string[] Own =
        ["agent", "plug", "hostMap", "orderRetries", "allowMissingAsOff", "agentKind", "alreadyOff"];

    private static readonly string[] Kinds = ["power", "fabric", "veto"];

    private static readonly string[] SecretWords =
        ["passw", "secret", "token", "community", "passphrase", "api_key", "apikey", "hexadecimal_kg"];

    // Paths and ways of handing over, which are no secrets.
    private static readonly string[] NoSecretEndings = ["_script", "_file", "_path", "_method"];

    // Set by the plug-in for each call.
    private static readonly string[] Reserved = ["action", "option", "nodename"];

    public static readonly IReadOnlyList<FenceParameter> Parameters =
    [
        new("agent", Required: true, Secret: false, null, "Name of a fence_* program, or its absolute path."),
        new("plug", Required: false, Secret: false, "the target's name", "The target's plug (port, outlet or VM name) on the device."),
        new("hostMap", Required: false, Secret: false, null,
            "Each target's plug, where it differs from the node name: n1:1;n2:outlet-7. Several supplies: n3:4,5."),
        new("orderRetries", Required: false, Secret: false, "1",
            "How often an action is retried after a transient failure, within the deadline. 0 to 10.")
        { Type = FenceParameterType.Integer },
        new("allowMissingAsOff", Required: false, Secret: false, "no",
            "Allow the agent's missing_as_off. A target that the device then does not list still does not count as stopped.")
        { Type = FenceParameterType.Boolean },
        new("agentKind", Required: false, Secret: false, "from the list of known agents, else from the agent's actions",
            "What the agent's off does: power switches the node off, fabric cuts it off, veto only decides whether its level proceeds.")
        { Type = FenceParameterType.Choice, Choices = Kinds },
        ResumeGuard.Parameter with { Default = "from the list of known agents, else wait" },
        new("password", Required: false, Secret: true, null, "Reference to the password, for agents that take one."),
        new("passwd", Required: false, Secret: true, null, "The older name of password."),
    ];

    /// <summary>The agent's name, for messages.</summary>
    public string AgentName => Path.GetFileName(Executable);

    /// <summary>The device's name.</summary>
    public string Device => Source.Name;

    /// <summary>What the device says that its agent does; null if it does not say.</summary>
    public FenceAgentKind? DeclaredKind { get; init; }

    /// <summary>Whether only the agent's <c>status</c> is used, to observe what another program has switched.</summary>
    public bool IsObserver { get; init; }

    /// <summary>The options of an agent without a device's targets and parameters.</summary>
    public static ExecOptions Bare(string name, string executable) => new(
        new FenceDevice(name, "exec", [], new Dictionary<string, string>()),
        executable,
        new Dictionary<string, IReadOnlyList<string>>(),
        Plug: null,
        Retries: 0,
        AllowMissingAsOff: false,
        []);

    public static ExecOptions From(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        foreach (var name in Reserved.Where(device.Parameters.ContainsKey))
        {
            throw read.Wrong(name, "is set for each call by the plug-in. Remove it.");
        }

        if (device.Parameters.ContainsKey("port"))
        {
            throw read.Wrong("port", "is the older name of the target's plug. Write 'plug' instead.");
        }

        var settings = device.Parameters
            .Where(pair => !Own.Contains(pair.Key, StringComparer.Ordinal))
            .OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .ToArray();
        foreach (var (name, value) in settings)
        {
            CheckSetting(read, name, value);
        }

        var allowed = AgentMetadata.IsYes(read.OneOf("allowMissingAsOff", "no", "yes", "true", "false", "1", "0", "on", "off"));
        foreach (var (name, value) in settings)
        {
            if (AgentMetadata.Canonical(name) == "missing_as_off" && AgentMetadata.IsYes(value) && !allowed)
            {
                throw read.Wrong(name, "reports a target that the device does not know as off: a renamed or moved machine would "
                    + "count as stopped. Remove it, or also set 'allowMissingAsOff'.");
            }
        }

        ResumeGuard.Check(read);
        ListedPlugs.Exclude(device, read, "plug", "hostMap");
        var plug = read.Optional("plug", "");
        CheckLine(read, "plug", plug);
        var plugs = HostMap(read, read.Optional("hostMap", ""));
        if (plug.Length > 0 && device.Targets.Count(target => !plugs.ContainsKey(target)) > 1)
        {
            throw read.Wrong("plug", "is one outlet for several targets: fencing any of them would switch the same machine. Set hostMap, as in n1:1;n2:outlet-7, or configure a device for each.");
        }

        return new ExecOptions(
            device,
            FindExecutable(read),
            plugs,
            plug.Length == 0 ? null : plug,
            read.Integer("orderRetries", 1, least: 0, greatest: 10),
            allowed,
            settings)
        {
            DeclaredKind = read.Optional("agentKind", "").Length == 0
                ? null
                : Enum.Parse<FenceAgentKind>(read.OneOf("agentKind", Kinds), ignoreCase: true),
        };
    }

    /// <summary>
    /// Whether a parameter of the name holds a secret. Agents do not say so in their metadata; these words cover what they use.
    /// </summary>
    public static bool IsSecret(string name)
    {
        var canonical = AgentMetadata.Canonical(name);
        return !Array.Exists(NoSecretEndings, ending => canonical.EndsWith(ending, StringComparison.OrdinalIgnoreCase))
            && Array.Exists(SecretWords, word => canonical.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Whether the target is called what every other one would be called, too.</summary>
    public bool IsByFixedPlug(FenceRequest request) => Plug is not null && request.Plugs.Count == 0 && !Plugs.ContainsKey(request.Target);

    /// <summary>The path of the agent that a device names.</summary>
    /// <exception cref="FenceConfigurationException">It names none, or one that is not there or not to be run.</exception>
    public static string FindExecutable(FenceParameterReader read)
    {
        var agent = read.Required("agent");
        if (!agent.Contains('/', StringComparison.Ordinal) && !agent.StartsWith(FamilyPrefix, StringComparison.Ordinal))
        {
            // It is run to be asked what it takes, and no other program of the system expects that: poweroff would do what it always does.
            throw read.Wrong("agent", $"is '{agent}', which is not a fence agent's name: those begin with {FamilyPrefix}. For an agent with another name, write its absolute path.");
        }

        var path = agent.Contains('/', StringComparison.Ordinal)
            ? agent
            : Folders.Select(folder => Path.Combine(folder, agent)).FirstOrDefault(File.Exists);
        if (path is null || !Path.IsPathRooted(path) || !File.Exists(path))
        {
            throw read.Wrong("agent", $"is '{agent}', which was not found. Install it, or write its absolute path.");
        }

        ProgramFile.Check(read, "agent", path);
        return path;
    }

    private static void CheckSetting(FenceParameterReader read, string name, string value)
    {
        if (name.Length == 0 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-'))
        {
            throw read.Wrong(name, "has an invalid name. Use letters, digits, _ and -.");
        }

        CheckLine(read, name, value);
        if (IsSecret(name) && !SecretSource.IsReference(value))
        {
            throw read.Wrong(name, "is a secret in the clear. Write " + SecretSource.Ways + " instead.");
        }
    }

    private static void CheckLine(FenceParameterReader read, string name, string value)
    {
        // Each parameter is one line of the agent's input: a line break would smuggle in another parameter.
        if (value.AsSpan().IndexOfAny('\n', '\r', '\0') >= 0)
        {
            throw read.Wrong(name, "contains a line break. Remove it.");
        }
    }

    private static Dictionary<string, IReadOnlyList<string>> HostMap(FenceParameterReader read, string text)
    {
        var map = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var entry in text.Split([';', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var colon = entry.IndexOf(':', StringComparison.Ordinal);
            var plugs = entry[(colon + 1)..].Split(',');
            if (colon < 1 || Array.Exists(plugs, string.IsNullOrWhiteSpace) || !map.TryAdd(entry[..colon], plugs))
            {
                throw read.Wrong("hostMap", $"has the entry '{entry}'. Write each target once, as in n1:1;n2:outlet-7;n3:4,5.");
            }

            CheckLine(read, "hostMap", entry);
        }

        return map;
    }
}
