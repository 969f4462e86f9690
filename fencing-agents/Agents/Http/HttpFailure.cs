namespace Cluster.Fencing.Http;

/// <summary>Why a request brought no answer that can be used. The message is for the operator and holds no secret.</summary>
/// <param name="failure">In the contract's words.</param>
/// <param name="mayPass">Whether the same request may succeed a moment later.</param>
/// <param name="message">What was asked, what is wrong, what to do.</param>
internal sealed class HttpFailure(FenceFailure failure, bool mayPass, string message) : Exception(message)
{
    public FenceFailure Failure { get; } = failure;

    public bool MayPass { get; } = mayPass;
}
