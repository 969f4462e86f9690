using Cluster.Fencing.Ipmi.Session;

namespace Cluster.Fencing.Ipmi;

/// <summary>Why a step with the BMC did not succeed, and what can be done about it within the deadline.</summary>
internal sealed class IpmiException(FenceFailure failure, Recovery recovery, string message) : Exception(message)
{
    public FenceFailure Failure { get; } = failure;

    public Recovery Recovery { get; } = recovery;

    /// <summary>Whether the step only ran into the deadline.</summary>
    public bool IsOutOfTime { get; init; }

    /// <summary>Whether a login may have failed because of its cipher suite, so that another suite is worth trying.</summary>
    public bool MayBeSuite { get; init; }

    /// <summary>A form of the login that a BMC which fails like this may need.</summary>
    public LoginForm? RetryAs { get; init; }
}
