using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary>The options that say what a fence device is to be. What is not given stays as it is.</summary>
internal sealed class DeviceOptions
{
    private readonly Option<string?> _agent = new("--agent", "-a") { Description = "The fencing plug-in, e.g. ipmi or exec:fence_apc; 'clusterctl device metadata' describes each.", HelpName = "AGENT" };

    private readonly Option<string[]> _targets = new("--targets", "-t")
    {
        Description = "The nodes that it can fence: n1,n2; may be repeated.",
        HelpName = "NODES",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<string?> _pattern = new("--target-pattern") { Description = "Also target nodes whose whole name matches this pattern.", HelpName = "REGEX" };
    private readonly Option<string[]> _labels = new("--target-label") { Description = "Also target nodes that have all of these labels; may be repeated.", HelpName = "KEY=VALUE" };
    private readonly Option<bool?> _listed = new("--list-from-device") { Description = "Also target the nodes that the device itself lists." };

    private readonly Option<string[]> _parameters = new("--param", "-p")
    {
        Description = "An agent parameter; may be repeated. Give secrets as references: file:PATH, env:NAME, credential:NAME.",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<string[]> _unset = new("--unset") { Description = "Remove a parameter; may be repeated.", HelpName = "NAME" };
    private readonly Option<string[]> _plugs = new("--plug") { Description = "A target's name at the device: n1=3, or n1=3,4 for two power supplies; n1= resets it to the node's name. May be repeated for other nodes.", HelpName = "NODE=PLUGS" };
    private readonly Option<int?> _level = new("--level", "-l") { Description = "The device's fencing level, 1 to 9, for targets that the topology does not list.", HelpName = "LEVEL" };
    private readonly Option<string?> _delay = new("--delay") { Description = "Delay before the device's first action in an operation, e.g. 5s.", HelpName = "TIME" };

    private readonly Option<string[]> _delayOf = new("--delay-of")
    {
        Description = "Override --delay for one target: n2=5s; n2= removes the override. May be repeated.",
        HelpName = "NODE=TIME",
    };

    private readonly Option<string?> _delayMax = new("--delay-max") { Description = "Upper bound on the delay plus its random part.", HelpName = "TIME" };
    private readonly Option<string?> _off = new("--off-timeout") { Description = "Timeout for powering off, including all tries.", HelpName = "TIME" };
    private readonly Option<string?> _on = new("--on-timeout") { Description = "Timeout for powering on.", HelpName = "TIME" };
    private readonly Option<string?> _status = new("--status-timeout") { Description = "Timeout for a probe. Default: 10s, or the off timeout if that is longer.", HelpName = "TIME" };
    private readonly Option<int?> _tries = new("--tries") { Description = "Number of tries within an action's timeout. Does not apply to powering on.", HelpName = "COUNT" };
    private readonly Option<int?> _concurrency = new("--concurrency") { Description = "Maximum number of concurrent actions on the device.", HelpName = "COUNT" };
    private readonly Option<string?> _probe = new("--probe-every") { Description = "Interval at which a prober checks each of the device's paths.", HelpName = "TIME" };
    private readonly Option<bool> _disable = new("--disable") { Description = "Stop using and probing the device. Levels that need it are skipped too." };
    private readonly Option<bool> _enable = new("--enable") { Description = "Enable a disabled device." };

    public void AddTo(Command command)
    {
        foreach (Option option in new Option[]
        {
            _agent, _targets, _pattern, _labels, _listed, _parameters, _unset, _plugs, _level, _delay, _delayOf, _delayMax, _off, _on, _status, _tries, _concurrency, _probe, _disable, _enable,
        })
        {
            command.Add(option);
        }
    }

    /// <summary>The device as it was, changed as the options say.</summary>
    /// <exception cref="CliException">An option can't be read.</exception>
    public FenceDeviceSpec Apply(ParseResult result, FenceDeviceSpec former)
    {
        FenceTargetsDocument targets = former.Targets ?? new FenceTargetsDocument();
        return former with
        {
            Agent = result.GetValue(_agent) ?? former.Agent,
            Targets = targets with
            {
                Names = result.GetValue(_targets) is { Length: > 0 } names ? [.. names.SelectMany(Split).Distinct()] : targets.Names,
                Pattern = result.GetValue(_pattern) is { } pattern ? (pattern.Length == 0 ? null : pattern) : targets.Pattern,
                Labels = result.GetValue(_labels) is { Length: > 0 } labels ? Pairs(labels, "--target-label") : targets.Labels,
                ListedByDevice = result.GetValue(_listed) ?? targets.ListedByDevice,
            },
            Parameters = Parameters(result, former),
            Plugs = Plugs(result, former),
            Level = result.GetValue(_level) ?? former.Level,
            DelayBaseMs = Time(result, _delay) ?? former.DelayBaseMs,
            TargetDelaysMs = Delays(result, former),
            DelayMaxMs = Time(result, _delayMax) ?? former.DelayMaxMs,
            OffTimeoutMs = Time(result, _off) ?? former.OffTimeoutMs,
            OnTimeoutMs = Time(result, _on) ?? former.OnTimeoutMs,
            StatusTimeoutMs = Time(result, _status) ?? former.StatusTimeoutMs,
            Tries = result.GetValue(_tries) ?? former.Tries,
            Concurrency = result.GetValue(_concurrency) ?? former.Concurrency,
            ProbeEveryMs = Time(result, _probe) ?? former.ProbeEveryMs,
            Disabled = result.GetValue(_disable) || (former.Disabled && !result.GetValue(_enable)),
        };
    }

    public static string[] Split(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <exception cref="CliException">An entry has no equals sign, or a name stands twice.</exception>
    public static SortedDictionary<string, string> Pairs(IEnumerable<string> texts, string option)
    {
        var pairs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (string text in texts)
        {
            int equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals < 1)
            {
                // What stands there is not repeated: it may be half a secret.
                throw new CliException(ExitCode.Usage, $"{option} needs NAME=VALUE, and one of them has no name or no equals sign.");
            }

            if (!pairs.TryAdd(text[..equals], text[(equals + 1)..]))
            {
                // Taking the last one would leave out a power supply, and the other one's being off would pass for proof.
                throw new CliException(ExitCode.Usage, $"{option} names '{text[..equals]}' twice. Name it once, with all its plugs or devices in one list, as in n1=3,4 or 2=pdu-a,pdu-b.");
            }
        }

        return pairs;
    }

    private SortedDictionary<string, string> Parameters(ParseResult result, FenceDeviceSpec former)
    {
        var parameters = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach ((string name, string value) in former.Parameters)
        {
            parameters[name] = value;
        }

        foreach (string name in result.GetValue(_unset) ?? [])
        {
            if (!parameters.Remove(name))
            {
                throw new CliException(ExitCode.Usage, $"--unset {name}: the device has no such parameter. It has: {string.Join(", ", former.Parameters.Keys)}.");
            }
        }

        foreach ((string name, string value) in Pairs(result.GetValue(_parameters) ?? [], "--param"))
        {
            parameters[name] = value;
        }

        return parameters;
    }

    private SortedDictionary<string, IReadOnlyList<string>> Plugs(ParseResult result, FenceDeviceSpec former)
    {
        var plugs = new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach ((string target, IReadOnlyList<string> names) in former.Plugs)
        {
            plugs[target] = names;
        }

        foreach ((string target, string names) in Pairs(result.GetValue(_plugs) ?? [], "--plug"))
        {
            plugs.Remove(target);
            if (names.Length > 0)
            {
                plugs[target] = Split(names);
            }
        }

        return plugs;
    }

    private SortedDictionary<string, long> Delays(ParseResult result, FenceDeviceSpec former)
    {
        var delays = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach ((string target, long delay) in former.TargetDelaysMs)
        {
            delays[target] = delay;
        }

        foreach ((string target, string time) in Pairs(result.GetValue(_delayOf) ?? [], "--delay-of"))
        {
            delays.Remove(target);
            if (time.Length > 0)
            {
                delays[target] = Time(time, "--delay-of");
            }
        }

        return delays;
    }

    private static long? Time(ParseResult result, Option<string?> option) => result.GetValue(option) is { } text ? Time(text, option.Name) : null;

    private static long Time(string text, string option) => ScalarText.Duration(text) is { } time
        ? (long)Math.Ceiling(time.TotalMilliseconds)
        : throw new CliException(
            ExitCode.Usage, $"{option} {text}: write a time with its unit, e.g. {DurationText.Examples}, of at most 30 days.");
}
