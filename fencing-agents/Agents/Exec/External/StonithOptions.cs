namespace Cluster.Fencing.Exec.External;

/// <summary>A device's parameters, checked.</summary>
/// <param name="Device">The device's name.</param>
/// <param name="Executable">The plug-in's path.</param>
/// <param name="Hosts">What the targets are called at the device, where that differs from their names.</param>
/// <param name="Settings">The plug-in's own parameters; the values of secret ones are references.</param>
/// <param name="Verifier">The agent that observes what the plug-in cannot; null when a person does.</param>
internal sealed record StonithOptions(
    string Device,
    string Executable,
    IReadOnlyDictionary<string, string> Hosts,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    FenceDevice? Verifier)
{
    private const string VerifyPrefix = "verify.";
    private const string FamilyPrefix = "external/";

    private static readonly string[] Folders = ["/usr/lib/stonith/plugins/external", "/usr/lib64/stonith/plugins/external"];
    private static readonly string[] Own = ["plugin", "hostMap", "evidence"];

    // What a program's loader or interpreter takes from the environment decides what is run: no device parameter goes by these names.
    private static readonly string[] ForbiddenNames = ["PATH", "IFS", "ENV", "HOME", "SHELLOPTS", "PS4", "TZ", "CLUSTER_FENCE_RUN"];
    private static readonly string[] ForbiddenPrefixes = ["LD_", "BASH_", "PYTHON", "PERL5", "LC_", "HA_", "DOTNET_"];

    private static readonly string[] EvidenceWords = ["human", "verify"];

    public static readonly IReadOnlyList<FenceParameter> Parameters =
    [
        new("plugin", Required: true, Secret: false, null, "Name of an external plug-in of cluster-glue, as external/ipmi, or its absolute path."),
        new("hostMap", Required: false, Secret: false, null, "Each target's host name for the plug-in, where it differs from the node name: n1:web1;n2:web2."),
        new("evidence", Required: false, Secret: false, "verify where verify.agent is set, else human",
            "How off is verified, since these plug-ins cannot do it: verify (by the agent that the verify.* parameters configure) or human.")
        { Type = FenceParameterType.Choice, Choices = EvidenceWords },
        new("verify.agent", Required: false, Secret: false, null,
            "Name of a fence_* agent whose status observes that the target is off. Its own parameters follow as verify.ip, verify.username and so on."),
    ];

    /// <summary>The plug-in's name, for messages.</summary>
    public string PluginName => FamilyPrefix + Path.GetFileName(Executable);

    /// <summary>The plug-in's file name behind any links, by which its faults are known.</summary>
    public string PluginKind { get; } =
        Path.GetFileName(File.ResolveLinkTarget(Executable, returnFinalTarget: true)?.FullName ?? Executable);

    /// <summary>Why the device is refused when it is added, and gives no evidence if it exists; null if it is not.</summary>
    public string? Refusal { get; init; }

    /// <summary>By host, the target that the device maps to it.</summary>
    public ILookup<string, string>? Owners { get; init; }

    public static StonithOptions From(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        var settings = device.Parameters
            .Where(pair => !Own.Contains(pair.Key, StringComparer.Ordinal) && !pair.Key.StartsWith(VerifyPrefix, StringComparison.Ordinal))
            .OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .ToArray();
        foreach (var (name, value) in settings)
        {
            CheckSetting(read, name, value);
        }

        var verifier = device.Parameters.Keys.Any(name => name.StartsWith(VerifyPrefix, StringComparison.Ordinal))
            ? new FenceDevice(device.Name, "exec", device.Targets, device.Parameters
                .Where(pair => pair.Key.StartsWith(VerifyPrefix, StringComparison.Ordinal))
                .ToDictionary(pair => pair.Key[VerifyPrefix.Length..], pair => pair.Value, StringComparer.Ordinal))
            {
                TargetPattern = device.TargetPattern,
                TargetLabels = device.TargetLabels,
            }
            : null;
        CheckEvidence(read, verifier is not null);
        ListedPlugs.Exclude(device, read, "hostMap");
        var options = new StonithOptions(device.Name, FindExecutable(read), HostMap(read, read.Optional("hostMap", "")), settings, verifier);
        var owners = options.Hosts.SelectMany(entry => entry.Value.Split(',').Select(host => (Host: host, Target: entry.Key)))
            .Concat(device.Plugs.SelectMany(entry => entry.Value.Select(host => (Host: host, Target: entry.Key))))
            .ToLookup(entry => entry.Host, entry => entry.Target, StringComparer.OrdinalIgnoreCase);
        return options with { Refusal = StonithRefusals.Of(device, options), Owners = owners };
    }

    /// <summary>The path of the plug-in that a device names.</summary>
    /// <exception cref="FenceConfigurationException">It names none, or one that is not there or not to be run.</exception>
    public static string FindExecutable(FenceParameterReader read)
    {
        var plugin = read.Required("plugin");
        var name = plugin.StartsWith(FamilyPrefix, StringComparison.Ordinal) ? plugin[FamilyPrefix.Length..] : plugin;
        var path = name.Contains('/', StringComparison.Ordinal)
            ? name
            : Folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
        if (path is null && plugin.StartsWith("fence_", StringComparison.Ordinal))
        {
            throw read.Wrong("plugin", $"is '{plugin}', which is not a plug-in of cluster-glue. {PacemakerNames.ForAgent(plugin)}");
        }

        if (path is null || !Path.IsPathRooted(path) || !File.Exists(path))
        {
            throw read.Wrong("plugin", $"is '{plugin}', which was not found. Install it (the package cluster-glue), or write its absolute path.");
        }

        ProgramFile.Check(read, "plugin", path);
        return path;
    }

    /// <summary>What the target is called by the plug-in: one name for each of its supplies.</summary>
    public IReadOnlyList<string> HostsOf(FenceRequest request) => request.Plugs.Count > 0 ? request.Plugs
        : Hosts.TryGetValue(request.Target, out var mapped) ? mapped.Split(',') : [request.Target];

    /// <summary>One of the plug-in's own parameters; empty if it is not set.</summary>
    public string Setting(string name) => Settings.FirstOrDefault(setting => setting.Key == name).Value ?? "";

    private static void CheckEvidence(FenceParameterReader read, bool verifies)
    {
        if (read.Optional("evidence", "") == "trust-exit-code")
        {
            throw read.Wrong("evidence", "is 'trust-exit-code'. An exit code shows that an order was given, not that the target is stopped, so it "
                + "never counts as evidence. Configure verify.agent, or write 'human'.");
        }

        var evidence = verifies ? read.OneOf("evidence", "verify", "human") : read.OneOf("evidence", EvidenceWords);
        if (verifies != (evidence == "verify"))
        {
            throw read.Wrong("evidence", verifies
                ? "is 'human', yet verify.* parameters are set. Remove either."
                : "is 'verify', yet verify.agent is missing. Name the agent that observes the target.");
        }
    }

    private static void CheckSetting(FenceParameterReader read, string name, string value)
    {
        if (name.Length == 0 || char.IsAsciiDigit(name[0]) || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw read.Wrong(name, "is not a valid environment variable name. Use letters, digits and _.");
        }

        if (ForbiddenNames.Contains(name, StringComparer.Ordinal)
            || Array.Exists(ForbiddenPrefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            throw read.Wrong(name, StonithVariables.Why(name));
        }

        if (value.Contains('\0', StringComparison.Ordinal))
        {
            throw read.Wrong(name, "contains a zero byte. Remove it.");
        }

        if (name == "passwd_method" && value == "param")
        {
            throw read.Wrong(name, "is 'param': the plug-in would put the password where every user of this machine can read it. Write 'env' or 'file'.");
        }

        if (ExecOptions.IsSecret(name) && !SecretSource.IsReference(value))
        {
            throw read.Wrong(name, "is a secret in the clear. Write file:PATH or env:NAME instead.");
        }
    }

    private static Dictionary<string, string> HostMap(FenceParameterReader read, string text)
    {
        var map = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in text.Split([';', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var colon = entry.IndexOf(':', StringComparison.Ordinal);
            if (colon < 1 || colon == entry.Length - 1 || !map.TryAdd(entry[..colon], entry[(colon + 1)..]))
            {
                throw read.Wrong("hostMap", $"has the entry '{entry}'. Write each target once, as in n1:web1;n2:web2.");
            }
        }

        return map;
    }
}
