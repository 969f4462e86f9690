namespace Cluster.Fencing;

/// <summary>The targets that a device says it has.</summary>
/// <param name="Targets">In the device's order; empty when it failed.</param>
/// <param name="Failure">Why it failed.</param>
/// <param name="Detail">One sentence for the operator. Never a secret.</param>
public sealed record FenceTargetList(IReadOnlyList<FenceTarget> Targets, FenceFailure Failure, string Detail)
{
    /// <summary>The agent cannot tell.</summary>
    public static FenceTargetList Unsupported { get; } = new([], FenceFailure.Configuration, "This agent cannot list the targets of its device. Name them in the configuration.");
}
