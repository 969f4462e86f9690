namespace Cluster.Fencing;

/// <summary>A device is not configured as its agent needs. The message names device and parameter, and never a secret.</summary>
public sealed class FenceConfigurationException(string message) : Exception(message)
{
    /// <summary>The errors from which the message was made; empty if it was given as text.</summary>
    public IReadOnlyList<FenceDeviceFinding> Findings { get; private init; } = [];

    internal static FenceConfigurationException Of(params IReadOnlyList<FenceDeviceFinding> findings) =>
        new(string.Join('\n', findings.Select(finding => finding.Text))) { Findings = findings };
}
