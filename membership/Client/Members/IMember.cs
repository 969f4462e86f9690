namespace Cluster.Client;

/// <summary>
/// What the author of a group member supplies to <see cref="MemberLoop"/>. The calls never overlap, and each begins only while
/// the node holds its lease. Nothing that a call starts may go on after it has returned.
/// </summary>
public interface IMember
{
    /// <summary>
    /// Takes over what <see cref="MemberView.Departed"/> members have left, which are proven stopped. Called for each generation
    /// that is not already over, so it must be safe to repeat. Other members may still be finishing a step of work: touch
    /// nothing of theirs before <see cref="WorkAsync"/>.
    /// </summary>
    /// <param name="view">The new generation.</param>
    /// <param name="ended">Signalled when the membership is over: stop at once.</param>
    Task RecoverAsync(MemberView view, CancellationToken ended);

    /// <summary>
    /// Does one step of work, once all members have recovered and finished their steps of earlier generations. A step that takes
    /// longer than <see cref="MemberLoop.StepTimeout"/> makes the member count as hung.
    /// </summary>
    /// <param name="view">The present generation.</param>
    /// <param name="ended">Signalled when the membership is over: stop at once. A new generation waits instead.</param>
    /// <returns>The pause before the next step; <see cref="Timeout.InfiniteTimeSpan"/> waits for the next generation.</returns>
    Task<TimeSpan> WorkAsync(MemberView view, CancellationToken ended);
}
