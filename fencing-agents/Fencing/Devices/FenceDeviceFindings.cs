namespace Cluster.Fencing;

/// <summary>What was found when a device was checked.</summary>
/// <param name="Errors">Why it cannot be used; each begins with the device's name, names the parameter and says what to do. Never a secret.</param>
/// <param name="Warnings">What should be looked at although it can be used.</param>
public sealed record FenceDeviceFindings(IReadOnlyList<string> Errors, IReadOnlyList<string> Warnings)
{
    /// <summary>Whether it can be used.</summary>
    public bool IsGood => Errors.Count == 0;
}
