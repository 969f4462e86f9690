using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Cluster.Client;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The command line's options for which lock spaces are served, and for how they differ.</summary>
internal sealed class SpaceOptions
{
    private const string Keys = "allow, evidence, value-block-size, deadlock-interval, weight, moves, silent-node, "
        + "notice-timeout, late-holder or holder-timeout";

    private static readonly LockdSettings Defaults = new() { ClientSocket = "", Listen = new(0, 0) };

    private readonly Option<string[]> _allowed = new("--allow-space")
    {
        Description = "A lock space that clients may use besides those of --space: a name, or its beginning and '*'. "
            + "Repeat it for several. Without it they may use any.",
        HelpName = "PATTERN",
    };

    private readonly Option<int> _maxSpaces = Number(
        "--max-spaces",
        "N",
        "Maximum number of lock spaces that are joined on first use; 0 serves only those of --space.",
        Defaults.MaxSpaces,
        0,
        ServedSpaces.MaxJoined);

    private readonly DurationOption _leaveAfter = new("--leave-after")
    {
        Description = "How long a lock space that was joined on first use stays joined without a session or lock.",
        DefaultValueFactory = _ => Defaults.LeaveAfter.TotalSeconds,
        Min = 1,
        Max = TimeSpan.SecondsPerDay,
    };

    private readonly Option<int> _weight = Number(
        "--weight",
        "N",
        "This node's share of the mastering, 0 to 10. A resource moves to a user of greater weight; 0 attracts none.",
        Defaults.Weight,
        0,
        LockSpaceOptions.MaxWeight);

    private readonly Option<string> _moves = new("--moves")
    {
        Description = "Whether resources that this node masters move to the node that uses them most. "
            + "Set it to off on every node to stop all moves.",
        HelpName = "on|off",
        DefaultValueFactory = _ => "on",
    };

    private readonly Option<SpaceOverride[]> _overrides = new("--per-space")
    {
        Description = $"Sets {Keys} for the lock spaces that match, as in "
            + "'jobs-*:evidence=lease-expired,weight=0' or 'pay:allow=USER+@GROUP'. Repeat it for several; a later one wins.",
        HelpName = "PATTERN:KEY=VALUE",
        CustomParser = ParseOverrides,
    };

    public SpaceOptions()
    {
        _moves.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: not ("on" or "off") } token])
            {
                result.AddError($"--moves: '{token.Value}' is not known. Write on or off.");
            }
        });
        _allowed.Validators.Add(result =>
        {
            foreach (Token token in result.Tokens.Where(token => !SpaceNames.IsPattern(token.Value)))
            {
                result.AddError($"--allow-space: {NoPattern(token.Value)}");
            }
        });
    }

    public Option[] All => [_allowed, _maxSpaces, _leaveAfter, _weight, _moves, _overrides];

    public LockdSettings Apply(ParseResult parsed, LockdSettings settings) => settings with
    {
        AllowedSpaces = parsed.GetValue(_allowed) is { Length: > 0 } allowed ? allowed : settings.AllowedSpaces,
        MaxSpaces = parsed.GetValue(_maxSpaces),
        LeaveAfter = _leaveAfter.Read(parsed),
        Weight = parsed.GetValue(_weight),
        MovesTrees = parsed.GetValue(_moves) == "on",
        Overrides = parsed.GetValue(_overrides) ?? [],
    };

    private static SpaceOverride[] ParseOverrides(ArgumentResult result)
    {
        List<SpaceOverride> overrides = [];
        foreach (Token token in result.Tokens)
        {
            try
            {
                overrides.Add(token.Value.Split(':', 2) switch
                {
                    [string pattern, _] when !SpaceNames.IsPattern(pattern) => throw new FormatException(NoPattern(pattern)),
                    [string pattern, string pairs] => pairs.Split(',').Aggregate(new SpaceOverride(pattern), Set),
                    _ => throw new FormatException("write PATTERN:KEY=VALUE"),
                });
            }
            catch (FormatException e)
            {
                result.AddError($"--per-space {token.Value}: {e.Message}");
            }
        }

        return [.. overrides];
    }

    private static SpaceOverride Set(SpaceOverride before, string pair) => pair.Split('=', 2) switch
    {
        ["allow", string value] => before with { Access = new SpaceAccess(value) },
        ["evidence", string value] => before with { RequiredEvidence = EvidenceOf(value) },
        ["value-block-size", string value] => before with
        {
            ValueBlockSize = WholeNumber(value, 8, LockTableOptions.MaxValueBlockSize) is { } bytes && bytes % 8 == 0
                ? bytes
                : throw new FormatException($"value-block-size is a multiple of 8, up to {LockTableOptions.MaxValueBlockSize}"),
        },
        ["deadlock-interval", string value] => before with { DeadlockInterval = IntervalOf(value) },
        ["weight", string value] => before with
        {
            Weight = WholeNumber(value, 0, LockSpaceOptions.MaxWeight)
                ?? throw new FormatException($"weight is 0 to {LockSpaceOptions.MaxWeight}"),
        },
        ["moves", string value] => before with
        {
            MovesTrees = value is "on" or "off" ? value == "on" : throw new FormatException("moves is on or off"),
        },
        ["silent-node", string value] => before with
        {
            SetsAside = value is "wait" or "set-aside"
                ? value == "set-aside"
                : throw new FormatException("silent-node is wait or set-aside"),
        },
        ["notice-timeout", string value] => before with { NoticeTimeout = ClientOptions.NoticeTimeout().Read(value) },
        ["holder-timeout", string value] => before with { HolderTimeout = ClientOptions.HolderTimeout().Read(value) },
        ["late-holder", string value] => before with
        {
            LateHolder = value is "wait" or "kill" or "fence"
                ? Enum.Parse<LateHolder>(value, ignoreCase: true)
                : throw new FormatException("late-holder is wait, kill or fence"),
        },
        _ => throw new FormatException($"'{pair}' is not KEY=VALUE with {Keys}"),
    };

    private static Evidence EvidenceOf(string word)
    {
        Dictionary<string, Evidence> known = Enum.GetValues<Evidence>()
            .Where(each => each is > Evidence.None and <= Evidence.ObservedOff)
            .ToDictionary(each => JsonNamingPolicy.KebabCaseLower.ConvertName(each.ToString()));
        return known.TryGetValue(word, out Evidence evidence)
            ? evidence
            : throw new FormatException($"evidence is one of {string.Join(", ", known.Keys)}");
    }

    private static TimeSpan IntervalOf(string text) =>
        DurationText.Parse(text, DurationText.Second) == TimeSpan.Zero ? Timeout.InfiniteTimeSpan
            : DurationText.Parse(text, DurationText.Second, 0.001, TimeSpan.SecondsPerDay) ?? throw new FormatException(
                $"deadlock-interval is 0, or {DurationText.Rule(DurationText.Second, 0.001, TimeSpan.SecondsPerDay)}");

    private static string NoPattern(string text) =>
        $"'{text}' is no pattern; write {SpaceNames.Rule}, with or without '*' at the end";

    private static int? WholeNumber(string text, int min, int max, NumberStyles style = NumberStyles.None) =>
        int.TryParse(text, style, CultureInfo.InvariantCulture, out int value) && value >= min && value <= max
            ? value
            : null;

    public static Option<int> Number(
        string name, string unit, string description, int otherwise, int min, int max, NumberStyles style = NumberStyles.None) =>
        new(name)
        {
            Description = description,
            HelpName = unit,
            DefaultValueFactory = _ => otherwise,
            CustomParser = result =>
            {
                int? value = WholeNumber(result.Tokens.Single().Value, min, max, style);
                if (value is null)
                {
                    result.AddError($"{name} is a whole number from {min} to {max}");
                }

                return value ?? otherwise;
            },
        };
}
