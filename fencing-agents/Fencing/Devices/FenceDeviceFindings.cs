namespace Cluster.Fencing;

/// <summary>What was found when a device was checked.</summary>
/// <param name="Errors">Why it cannot be used; each begins with the device's name, names the parameter and says what to do. Never a secret.</param>
/// <param name="Warnings">What should be looked at although it can be used.</param>
public sealed record FenceDeviceFindings(IReadOnlyList<string> Errors, IReadOnlyList<string> Warnings)
{
    /// <summary>Whether it can be used.</summary>
    public bool IsGood => Errors.Count == 0;

    /// <summary>The values from which a check has made <see cref="Errors"/>, in the same order.</summary>
    public IReadOnlyList<FenceDeviceFinding> Causes { get; private init; } = [];

    internal static FenceDeviceFindings Of(IReadOnlyList<FenceDeviceFinding> errors, IEnumerable<string> warnings) =>
        new([.. errors.Select(error => error.Text)], [.. warnings]) { Causes = errors };
}
