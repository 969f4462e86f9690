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

    /// <summary>Refuses a fraction of the unit, where the receiver can't hold one.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Takes a bare number such as <c>1,000</c>. Only for options that were released so.</summary>
    public bool AllowsThousands { get; init; }

    /// <summary>The duration; zero if the option is absent and has no default.</summary>
    public TimeSpan Read(ParseResult parsed) => Unit * (parsed.GetValue(this) ?? 0);

    private double? Parse(ArgumentResult result)
    {
        string text = result.Tokens[^1].Value;
        string plain = AllowsThousands && double.TryParse(text, CultureInfo.InvariantCulture, out _)
            ? text.Replace(",", "", StringComparison.Ordinal)
            : text;
        TimeSpan? value = DurationText.Parse(plain, Unit, Min, Max);
        if (value is null || value == TimeSpan.MaxValue)
        {
            string rule = Max < int.MaxValue ? DurationText.Rule(Unit, Min, Max)
                : $"a number of {DurationText.NameOf(Unit)} or a duration with units ({DurationText.Examples})";
            bool isTooLong = Max >= int.MaxValue && DurationText.Parse(plain, Unit) is not null;
            result.AddError(isTooLong ? $"{Name}: '{text}' is too long." : $"{Name} must be {rule}, not '{text}'.");
        }
        else if (IsWhole && value.Value.Ticks % Unit.Ticks != 0)
        {
            result.AddError($"{Name} must be a duration of whole {DurationText.NameOf(Unit)}, not '{text}'.");
        }

        return value / Unit;
    }
}
