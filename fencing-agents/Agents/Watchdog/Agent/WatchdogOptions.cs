using System.Globalization;

namespace Cluster.Fencing.Watchdog;

/// <summary>What a device of agent <c>watchdog</c> sets.</summary>
/// <param name="Margin">What is waited beyond the time by which the target must have been reset.</param>
internal sealed record WatchdogOptions(TimeSpan Margin)
{
    private const string MarginName = "margin";
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<FenceParameter> Parameters { get; } =
    [
        new FenceParameter(MarginName, Required: false, Secret: false, "1s", "How long to wait beyond the time by which the target's watchdog must have reset it.")
        {
            Type = FenceParameterType.Duration,
        },
    ];

    public static WatchdogOptions From(FenceDevice device)
    {
        var reader = new FenceParameterReader(device);
        var text = reader.Optional(MarginName, "1s");
        if (!TryRead(text, out var margin) || margin < TimeSpan.Zero || margin > TimeSpan.FromMinutes(10))
        {
            throw reader.Wrong(MarginName, $"is '{text}'. Write a time from 0 to 10m, such as 1s, 500ms or 1.5s.");
        }

        return new WatchdogOptions(margin);
    }

    private static bool TryRead(string text, out TimeSpan value)
    {
        value = s_margin;
        var (digits, unit) = text.EndsWith("ms", StringComparison.Ordinal) ? (text[..^2], 0.001)
            : text.EndsWith('s') ? (text[..^1], 1)
            : text.EndsWith('m') ? (text[..^1], 60)
            : (text, 1.0);
        if (!double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) || number * unit > TimeSpan.FromDays(1).TotalSeconds)
        {
            return false;
        }

        value = TimeSpan.FromSeconds(number * unit);
        return true;
    }
}
