using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Cluster;

/// <summary>An option that takes a <see cref="DurationText"/> or a bare number. Its value is in <see cref="Unit"/>.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal sealed class DurationOption : Option<double?>
{
    public DurationOption(string name, params string[] aliases)
        : base(name, aliases)
    {
        HelpName = "SECONDS";
        CustomParser = Parse;
    }

    /// <summary>The unit of a bare number, the default and the bounds.</summary>
    public TimeSpan Unit { get; init; } = DurationText.Second;

    public double Min { get; init; }

    public double Max { get; init; } = int.MaxValue;

    /// <summary>Takes zero too, although <see cref="Min"/> is greater.</summary>
    public bool AllowsZero { get; init; }

    /// <summary>Refuses a fraction of the unit, where the receiver can't hold one.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Takes a bare number such as <c>1,000</c>. Only for options that were released so.</summary>
    public bool AllowsThousands { get; init; }

    /// <summary>The duration; zero if the option is absent and has no default.</summary>
    public TimeSpan Read(ParseResult parsed) => Unit * (parsed.GetValue(this) ?? 0);

    /// <summary>Reads a value by this option's rules.</summary>
    /// <exception cref="FormatException">It breaks them.</exception>
    public TimeSpan Read(string text)
    {
        bool isGrouped = AllowsThousands && double.TryParse(text, CultureInfo.InvariantCulture, out _);
        TimeSpan? read = DurationText.Parse(isGrouped ? text.Replace(",", "", StringComparison.Ordinal) : text, Unit);
        string unit = DurationText.NameOf(Unit);
        if (read is not { } value || value == TimeSpan.MaxValue || value / Unit > Max
            || (value / Unit < Min && !(AllowsZero && value == TimeSpan.Zero)))
        {
            throw Wrong(Max < int.MaxValue ? (AllowsZero ? "0 or " : "") + DurationText.Rule(Unit, Min, Max)
                : read is null ? $"a number of {unit} or a duration with units ({DurationText.Examples})"
                : "a shorter duration");
        }

        return IsWhole && value.Ticks % Unit.Ticks != 0 ? throw Wrong($"a duration of whole {unit}") : value;

        FormatException Wrong(string rule) => new($"{Name} must be {rule}, not '{text}'.");
    }

    private double? Parse(ArgumentResult result)
    {
        try
        {
            return Read(result.Tokens[^1].Value) / Unit;
        }
        catch (FormatException error)
        {
            result.AddError(error.Message);
            return null;
        }
    }
}
