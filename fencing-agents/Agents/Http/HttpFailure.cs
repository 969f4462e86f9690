using System.Diagnostics.CodeAnalysis;

namespace Cluster.Fencing.Http;

/// <summary>Why a request brought no answer that can be used. The message is for the operator and holds no secret.</summary>
/// <param name="failure">In the contract's words.</param>
/// <param name="mayPass">Whether the same request may succeed a moment later.</param>
/// <param name="message">What was asked, what is wrong, what to do.</param>
[SuppressMessage("Naming", "CA1710", Justification = "Named as FenceFailure, which it carries.")]
public sealed class HttpFailure(FenceFailure failure, bool mayPass, string message) : Exception(message)
{
    /// <summary>The kind of failure.</summary>
    public FenceFailure Failure { get; } = failure;

    /// <summary>Whether the same request may succeed a moment later.</summary>
    public bool MayPass { get; } = mayPass;

    /// <summary>Whether the answer was too long to be read.</summary>
    internal bool IsTooLong { get; init; }
}
