namespace Cluster.Fencing.Watchdog;

/// <summary>What a device of agent <c>watchdog</c> sets.</summary>
/// <param name="Margin">What is waited beyond the time by which the target must have been reset.</param>
internal sealed record WatchdogOptions(TimeSpan Margin)
{
    private const string MarginName = "margin";

    public static IReadOnlyList<FenceParameter> Parameters { get; } =
    [
        new FenceParameter(MarginName, Required: false, Secret: false, "1s", "How long to wait beyond the time by which the target's watchdog must have reset it.")
        {
            Type = FenceParameterType.Duration,
        },
    ];

    public static WatchdogOptions From(FenceDevice device) =>
        new(new FenceParameterReader(device).Duration(MarginName, DurationText.Second, 1, min: 0, max: 600));
}
