using System.Text.RegularExpressions;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing.Exec.Catalog;
using Cluster.Membership;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>The parameters that Pacemaker hands to an agent, with the secrets set apart.</summary>
internal sealed partial class AgentParameters
{
    public const string CibSecretFolder = "/var/lib/pacemaker/lrm/secrets";
    public const string CibSecretMark = "lrm://";

    private const string ScriptEnding = "_script";
    private const int MaxValue = 4096;

    // The agent 'exec' would take these for its own.
    private static readonly string[] s_reserved =
        ["agent", "hostMap", "orderRetries", "allowMissingAsOff", "agentKind", "alreadyOff", "option"];

    private readonly StonithDevice _device;
    private readonly Notes _notes;

    /// <summary>Reads what the other translations have left of a device's parameters.</summary>
    /// <exception cref="DeviceRefusedException">A value is unknown, ambiguous, or can't be given to an agent.</exception>
    public AgentParameters(StonithDevice device, bool usesLibrary, Func<string, string, string?> cibSecret, Notes notes)
    {
        (_device, _notes) = (device, notes);
        Dictionary<string, string> byNewName = new(StringComparer.Ordinal);
        List<(Setting Setting, string Command)> scripts = [];
        foreach (Setting setting in device.Parameters.Rest.Where(IsForAgent))
        {
            if (Value(setting, usesLibrary, cibSecret) is not { Length: > 0 } value)
            {
                continue;
            }

            string name = NewName(setting.Name);
            if (!byNewName.TryAdd(name, value))
            {
                if (byNewName[name] != value)
                {
                    throw new DeviceRefusedException(
                        $"It has '{name}' in two spellings with different values, and the agent may get either.",
                        "Remove one and import again.");
                }
            }
            else if (name.EndsWith(ScriptEnding, StringComparison.Ordinal) && KnownAgent.IsSecret(name[..^ScriptEnding.Length]))
            {
                scripts.Add((setting, value));
            }
            else
            {
                Add(setting, value);
            }
        }

        scripts.ForEach(script => AddScript(script.Setting, script.Command));
    }

    public SortedDictionary<string, string> Plain { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, Secret> Secrets { get; } = new(StringComparer.Ordinal);

    /// <summary>The current name of a parameter of the fence-agents library.</summary>
    public static string NewName(string name) => name.Replace('-', '_') switch
    {
        "ipaddr" => "ip",
        "login" => "username",
        "passwd" => "password",
        "passwd_script" => "password_script",
        "port" => "plug",
        var same => same,
    };

    /// <summary>Removes a plain parameter and returns its value; null if it is not set, or left to Pacemaker.</summary>
    public string? Remove(string name) =>
        Plain.Remove(name, out string? value) && !value.Equals("dynamic", StringComparison.OrdinalIgnoreCase) ? value : null;

    private bool IsForAgent(Setting setting)
    {
        bool isPacemakers = setting.Name.StartsWith("pcmk_", StringComparison.Ordinal)
            || setting.Name is "provides" or "stonith-timeout" or "target-role";
        if (isPacemakers || s_reserved.Contains(setting.Name))
        {
            _notes.Dropped(
                setting.Place, $"{setting.Name} of {_device.Id}", "It has no equivalent.", "Check that it is not needed.");
            return false;
        }

        if (!NodeRules.IsName(setting.Name) || setting.Name.Contains('.', StringComparison.Ordinal))
        {
            throw new DeviceRefusedException(
                $"The parameter at line {setting.Place.Line} has a name that no agent takes.", "Remove it and import again.");
        }

        return true;
    }

    private string Value(Setting setting, bool usesLibrary, Func<string, string, string?> cibSecret)
    {
        string value = setting.Value;
        if (value == CibSecretMark && cibSecret(_device.Id, setting.Name) is { } kept)
        {
            value = kept;
            if (!KnownAgent.IsSecret(setting.Name))
            {
                InTheClear(setting);
            }
        }

        // The library of fence-agents trims each line of its input, and takes one pair of quotes off a value.
        value = usesLibrary ? value.TrimEnd() : value;
        value = usesLibrary && value is ['"', .., '"'] ? value[1..^1] : value;
        return value.Length > MaxValue || value.Any(each => char.IsControl(each) || each == '\uFFFD')
            ? throw new DeviceRefusedException(
                $"The value of '{setting.Name}' is not one line of UTF-8 with at most {MaxValue} characters.",
                "Convert the file or correct the value, and import again.")
            : value;
    }

    private void Add(Setting setting, string value)
    {
        if (KnownAgent.IsSecret(setting.Name))
        {
            string origin = $"the file {CibSecretFolder}/{_device.Id}/{setting.Name} of a node";
            Secrets[setting.Name] = new Secret(value == CibSecretMark ? null : value, origin, setting.Place);
            return;
        }

        Plain[setting.Name] = value == CibSecretMark
            ? throw new DeviceRefusedException(
                $"The value of '{setting.Name}' is kept by cibsecret.", $"Import again with --cib-secrets {CibSecretFolder}.")
            : value;
        if (UrlWithPassword().IsMatch(value))
        {
            InTheClear(setting);
        }
    }

    // The command may hold the password itself, as in 'echo s3cret'. Only one that is made of paths is copied.
    private void AddScript(Setting setting, string command)
    {
        if (OnlyPaths().IsMatch(command) && !command.Split(' ')[0].EndsWith("echo", StringComparison.Ordinal)
            && !command.Split(' ')[0].EndsWith("printf", StringComparison.Ordinal))
        {
            Plain[setting.Name] = command;
            _notes.Changed(
                setting.Place,
                $"{setting.Name} of {_device.Id}",
                "The command is kept, and runs with the daemon's rights.",
                "Keep its files on every node, or replace it by a secret file.");
            return;
        }

        // The script's output overrides the parameter.
        string name = setting.Name[..^ScriptEnding.Length];
        foreach (string overridden in Secrets.Keys.Where(other => NewName(other) == NewName(name)).ToList())
        {
            Secrets.Remove(overridden);
        }

        string? value = Echo().Match(command) is { Success: true } echo ? echo.Groups["value"].Value.TrimEnd() : null;
        Secrets[name] = new Secret(
            value is "" ? null : value, $"the output of its {setting.Name}, which may hold it and is not copied", setting.Place);
    }

    private void InTheClear(Setting setting) => _notes.ActionNeeded(
        setting.Place,
        $"{setting.Name} of {_device.Id}",
        "It holds a secret, but can't refer to a secret file. It stands in fencing.yaml, and the API shows it.",
        "Check who may read both.");

    [GeneratedRegex("://[^/:@]{0,256}:[^/@]{0,256}@")]
    private static partial Regex UrlWithPassword();

    [GeneratedRegex(@"^(/[\w./-]+|cat|sh|bash)( +/[\w./-]+)*$")]
    private static partial Regex OnlyPaths();

    [GeneratedRegex(
        """^((/usr)?/bin/)?echo( -n)? +"""
            + """('(?<value>[^'\\-][^'\\]*)'|"(?<value>[^"\\$`-][^"\\$`]*)"|(?<value>\w[\w.,:@%+=/-]*))$""")]
    private static partial Regex Echo();
}
