using Cluster.Membership;

namespace Cluster.Runtime;

/// <summary>Carries out fence attempts. The runtime calls it only for attempts that are committed (S4).</summary>
public interface IFenceDriver
{
    /// <summary>
    /// Runs the agents of one level and tells what was observed. Called on the thread pool; attempts for different targets may
    /// run at the same time.
    /// </summary>
    /// <param name="order">What to do, and within which time.</param>
    /// <param name="cancellation">
    /// Signalled shortly after the order's deadline, or when the daemon stops. One second after the deadline the runtime
    /// reports the attempt as timed out.
    /// </param>
    /// <returns>Success only with evidence (switching off) or an observed effect (switching on).</returns>
    Task<AttemptOutcome> ExecuteAsync(FenceOrder order, CancellationToken cancellation);

    /// <summary>Asks the devices of one level about a silent node. It switches nothing, and yields to any attempt.</summary>
    /// <param name="question">What to ask, and within which time.</param>
    /// <param name="cancellation">Signalled when the answer is no longer wanted.</param>
    /// <returns>One answer for each device of the level, or none at all.</returns>
    Task<IReadOnlyList<DeviceAnswer>> AskAsync(PowerQuestion question, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<DeviceAnswer>>([]);
}
