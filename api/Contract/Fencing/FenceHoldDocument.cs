using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Why a fence operation is held.</summary>
/// <param name="Cause">The cause, as a code.</param>
/// <param name="Detail">A human-readable sentence.</param>
public sealed record FenceHoldDocument(FenceHoldCause Cause, string Detail)
{
    /// <summary>
    /// True if it is held because the target's kubelet answers; absent otherwise. The cause is then <c>attempts</c>, which
    /// earlier clients know as a hold that an operator can override.
    /// </summary>
    public bool? KubeletAnswers { get; init; }

    /// <summary>
    /// The hold on a running node, if the cause has no value for it: <c>repeat</c>, <c>maintenance</c>, <c>busy</c>,
    /// <c>no-device</c>, <c>no-successor</c> or <c>reboots</c>. More may be added. The cause is then <c>attempts</c>.
    /// </summary>
    public string? Kind { get; init; }

    /// <summary>
    /// With the cause <c>window</c>: when (UTC) the oldest fence stops counting. A change of leader postpones that. Absent if it
    /// is not known.
    /// </summary>
    public DateTime? NextFreeAt { get; init; }
}

/// <summary>Why a fence operation is held.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceHoldCause>))]
public enum FenceHoldCause
{
    /// <summary>As many nodes as may be fenced in the window have been: it goes on when the window has passed, or by an operator's word.</summary>
    Window,

    /// <summary>Without the target's vote there would be no majority: it goes on when there is one.</summary>
    Quorum,

    /// <summary>So many attempts have failed: it goes on by an operator's word.</summary>
    Attempts,

    /// <summary>With two voters, never both sides.</summary>
    TwoNode,
}
