namespace Cluster.Fencing.Redfish;

/// <summary>Why a step with the service did not succeed, and what can be done about it within the deadline.</summary>
internal sealed class RedfishException(FenceFailure failure, Recovery recovery, string message) : Exception(message)
{
    public FenceFailure Failure { get; } = failure;

    public Recovery Recovery { get; } = recovery;

    /// <summary>How long the service asks to be left alone; null when it does not say.</summary>
    public TimeSpan? Wait { get; init; }

    /// <summary>Whether the service was there: it answered, or began to.</summary>
    public bool Reached { get; init; } = true;

    /// <summary>Whether the time for an answer ran out.</summary>
    public bool IsSilence { get; init; }

    /// <summary>The HTTP status of the refusal; 0 when there was none.</summary>
    public int Status { get; init; }

    /// <summary>The same, with the name of the device.</summary>
    public RedfishException At(string bmc) => new(Failure, Recovery, $"{bmc}: {Message}") { Wait = Wait, Reached = Reached };
}
