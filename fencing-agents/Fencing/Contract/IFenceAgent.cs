namespace Cluster.Fencing;

/// <summary>
/// A configured fence device. Implementations must be safe for one call at a time; the engine sees to that (one action a device).
/// </summary>
public interface IFenceAgent : IAsyncDisposable
{
    /// <summary>
    /// Carries out one action. Ends by itself when the request's deadline has passed, then with
    /// <see cref="FenceFailure.TimedOut"/> or a closer reason. Ordinary failures are results, not exceptions.
    /// </summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled; the outcome is unknown.</exception>
    Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation);

    /// <summary>
    /// Finds out, cheaply and without effect on the target, whether <see cref="FenceAction.Off"/> would work now. By default what <see cref="FenceAction.Status"/> tells.
    /// Ends by itself when the deadline has passed; ordinary failures are answers, not exceptions.
    /// </summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    async Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(request);
        var asked = new FenceRequest(request.Target, FenceAction.Status, request.Deadline) { Plugs = request.Plugs };
        return FenceProbe.From(await ExecuteAsync(asked, cancellation).ConfigureAwait(false));
    }

    /// <summary>Asks the device which targets it has. By default it cannot tell.</summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) => Task.FromResult(FenceTargetList.Unsupported);
}
