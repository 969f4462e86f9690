using System.Globalization;

namespace Cluster.Fencing.PoisonPill;

/// <summary>What a device of agent <c>poison-pill</c> sets.</summary>
/// <param name="Devices">The block devices, all that were initialised together.</param>
/// <param name="Action">What the message asks for.</param>
/// <param name="Margin">What is waited beyond the time by which the target must have been stopped.</param>
internal sealed record PillOptions(IReadOnlyList<string> Devices, PillAction Action, TimeSpan Margin)
{
    private const int MostDevices = 3;

    public static IReadOnlyList<FenceParameter> Parameters { get; } =
    [
        new FenceParameter("devices", Required: true, Secret: false, null, "The shared block devices by absolute paths, one to three, separated by commas."),
        new FenceParameter("action", Required: false, Secret: false, "reset", "What the target does on a pill: reset (the machine reboots) or off.")
        {
            Type = FenceParameterType.Choice,
            Choices = ["reset", "off"],
        },
        new FenceParameter("margin", Required: false, Secret: false, "500", "How many milliseconds to wait beyond the time by which the target must have been stopped.")
        {
            Type = FenceParameterType.Integer,
            TakesUnits = true,
        },
    ];

    public static PillOptions From(FenceDevice device)
    {
        var reader = new FenceParameterReader(device);
        string[] paths = reader.Required("devices").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (paths.Length is 0 or > MostDevices || paths.Any(path => !path.StartsWith('/')) || paths.Distinct(StringComparer.Ordinal).Count() != paths.Length)
        {
            throw reader.Wrong("devices", string.Create(
                CultureInfo.InvariantCulture, $"is '{string.Join(',', paths)}'. Write one to {MostDevices} different absolute paths, separated by commas."));
        }

        var action = reader.OneOf("action", "reset", "off") == "off" ? PillAction.Off : PillAction.Reset;
        return new PillOptions(paths, action, reader.Duration("margin", DurationText.Millisecond, 500, min: 0, max: 600_000));
    }
}
