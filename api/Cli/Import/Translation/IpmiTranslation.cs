using System.Text;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing.Exec.Catalog;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Uses the built-in agent <c>ipmi</c> where it does what <c>fence_ipmilan</c> was configured to do.</summary>
internal static class IpmiTranslation
{
    private const int MaxUserBytes = 16;
    private const int MaxSecretBytes = 20;

    /// <summary>The same device with the built-in agent; null if any parameter has no exact equivalent there.</summary>
    public static ImportedDevice? BuiltIn(ImportedDevice device)
    {
        Dictionary<string, string> plain =
            device.Parameters.ToDictionary(each => AgentParameters.NewName(each.Key), each => each.Value);
        bool? isLanPlus = device.Source.Agent switch
        {
            "fence_ipmilan" or "fence_idrac" or "fence_imm" => false,
            "fence_ipmilanplus" or "fence_ilo3" or "fence_ilo4" or "fence_ilo5" => true,
            _ => null,
        };
        if (isLanPlus is null || !(plain.Remove("lanplus", out string? given) ? KnownAgent.IsYes(given) : isLanPlus.Value)
            || !plain.ContainsKey("ip") || !plain.ContainsKey("username"))
        {
            return null;
        }

        // fence_ipmilan logs in as administrator unless it is told otherwise.
        var result = new ImportedDevice(device.Source, "ipmi", device.Timing)
        {
            Name = device.Name,
            Kind = device.Kind,
            IsOneMachine = true,
            Targets = device.Targets,
            Parameters = { ["privilege"] = "administrator" },
        };
        return plain.All(each => AddPlain(result, each.Key, each.Value))
            && device.Secrets.All(each => AddSecret(result, AgentParameters.NewName(each.Key), each.Value))
            && result.Secrets.ContainsKey("password")
            ? result
            : null;
    }

    /// <summary>Restates cluster-glue's <c>external/ipmi</c>, which can't read the power, as <c>fence_ipmilan</c>.</summary>
    /// <exception cref="DeviceRefusedException">It uses something that <c>fence_ipmilan</c> lacks.</exception>
    public static StonithDevice FromClusterGlue(StonithDevice device, Notes notes)
    {
        var parameters = new SettingBag(device.Place);
        foreach (Setting setting in device.Parameters.All)
        {
            (string Name, string Value)? restated = (setting.Name, setting.Value) switch
            {
                ("hostname", _) => ("pcmk_host_list", setting.Value),
                ("userid", _) => ("username", setting.Value),
                ("priv", _) => ("privlvl", setting.Value.ToLowerInvariant()),
                ("ipmitool", _) => ("ipmitool_path", setting.Value),
                ("interface", "lan" or "lanplus") => ("lanplus", setting.Value == "lan" ? "0" : "1"),
                ("passwd_method", "param" or "env") => null,
                ("interface" or "passwd_method", _) => throw new DeviceRefusedException(
                    $"fence_ipmilan, which replaces external/ipmi, has no equivalent of its '{setting.Name}'.",
                    DeviceRefusedException.AddByHand),
                _ => (setting.Name, setting.Value),
            };
            if (restated is { } pair)
            {
                parameters.Set(parameters.Peek(pair.Name) is { } other && other.Value != pair.Value
                    ? throw new DeviceRefusedException($"Two of its parameters disagree about '{pair.Name}'.", "Remove one.")
                    : new Setting(pair.Name, pair.Value, setting.Place));
            }
        }

        notes.Changed(
            device.Place, $"device {device.Id}", "external/ipmi can't read the power, so it is replaced.", "Probe the device.");
        return device with { Agent = "fence_ipmilan", Parameters = parameters };
    }

    private static bool AddPlain(ImportedDevice device, string name, string value)
    {
        string? ours = name switch
        {
            "ip" when Uri.CheckHostName(value) != UriHostNameType.Unknown => "address",
            "ipport" when PacemakerValues.Integer(value) is > 0 and <= ushort.MaxValue => "port",
            "username" when Encoding.UTF8.GetByteCount(value) <= MaxUserBytes => "user",
            "cipher" when value is "3" or "17" => "cipherSuite",
            "privlvl" when value.ToUpperInvariant() is "OPERATOR" or "ADMINISTRATOR" => "privilege",
            _ => null,
        };
        if (ours is not null)
        {
            device.Parameters[ours] = ours == "privilege" ? value.ToLowerInvariant() : value;
        }

        return ours is not null || (name == "method" && value.Equals("onoff", StringComparison.OrdinalIgnoreCase));
    }

    private static bool AddSecret(ImportedDevice device, string name, Secret secret)
    {
        if (name == "password" && Encoding.UTF8.GetByteCount(secret.Value ?? "") <= MaxSecretBytes)
        {
            device.Secrets["password"] = secret;
            return true;
        }

        if (name == "hexadecimal_kg" && secret.Value is { Length: <= 2 * MaxSecretBytes } key
            && key.Length % 2 == 0 && key.All(char.IsAsciiHexDigit))
        {
            device.Secrets["bmcKey"] = new Secret($"0x{key}", secret.Origin, secret.Place);
            return true;
        }

        return false;
    }
}
