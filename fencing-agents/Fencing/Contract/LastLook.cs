using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>
/// Tells a device that fell silent after an order from one whose last answer the deadline cut off. One that said "on" a moment before the deadline is not silent: its target stayed on, and that
/// is what an operator must read.
/// </summary>
/// <param name="remaining">What is left until the deadline.</param>
/// <param name="pause">How long the agent waits between two looks.</param>
public sealed class LastLook(TimeSpan remaining, TimeSpan pause = default)
{
    private static readonly TimeSpan s_aMoment = TimeSpan.FromSeconds(1);

    private readonly long _started = Stopwatch.GetTimestamp();
    private TimeSpan? _answered;

    /// <summary>The device told the power after the order.</summary>
    public void Answered() => _answered = Stopwatch.GetElapsedTime(_started);

    /// <summary>
    /// Whether a look that failed like this was only cut off, so that what was read before it counts. It goes by when the device answered, not by when the failure came: a busy machine hears of that late.
    /// </summary>
    /// <param name="failure">How the look failed.</param>
    public bool WasCutOff(FenceFailure failure) => failure == FenceFailure.TimedOut && _answered is { } answered && remaining - answered < pause + s_aMoment;
}
