namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>A call of fcntl(2) inside the kernel.</summary>
internal sealed class PlockCall(PlockRecord request)
{
    private readonly TaskCompletionSource<PlockRecord> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public PlockRecord Request => request;

    public Task<PlockRecord> Answer => _answer.Task;

    /// <summary>Null while the call waits.</summary>
    public PlockResult? Result => Answer.IsCompleted ? Answer.Result.Result : null;

    /// <summary>For a cancel: the call that a signal has interrupted.</summary>
    public PlockCall? Interrupts { get; init; }

    public void End(PlockRecord answer) => _answer.TrySetResult(answer);
}
