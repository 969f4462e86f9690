namespace Cluster.Membership;

/// <summary>What a leader has counted against a silent node. Its probes carry this to its possible successors.</summary>
/// <param name="Incarnation">The silent incarnation.</param>
/// <param name="SuspectIndex">Its suspicion; 0 for none.</param>
/// <param name="SilentMs">The length of the present silence, without the time in which there was no quorum.</param>
/// <param name="DebtPermille">What is left of its former silences, in thousandths of the tolerance.</param>
public readonly record struct SilenceCount(Incarnation Incarnation, ulong SuspectIndex, uint SilentMs, uint DebtPermille)
{
    /// <summary>Whether its kubelet answers, for status. A new leader asks for itself.</summary>
    public bool KubeletAnswers { get; init; }
}
