using System.Diagnostics;
using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <content>
/// A conversion that its user has given up while the master is silent. The master may have granted it, so it can't simply be
/// forgotten. But one to a stronger mode leaves the user all that it had, whatever the answer. So the call ends, the lock shows
/// its former mode, and a grant that comes later is converted back.
/// </content>
internal abstract partial class ManagedLock
{
    private const LockFlags FlagsThatMayLoseMode = LockFlags.ConvDeadlk | LockFlags.AltPr | LockFlags.AltCw;

    // A master that answers within this time decides whether the conversion or its cancellation was first.
    private static readonly TimeSpan s_cancelTimeout = TimeSpan.FromMilliseconds(500);

    private Abandoned? _abandoned;

    private async Task AbandonUnlessAnsweredAsync(LockOperation operation)
    {
        if (!operation.KeepsFormerMode || operation.IsDone)
        {
            return;
        }

        await Lanes.Library.Pause(s_cancelTimeout);
        lock (_gate)
        {
            if (_operation == operation)
            {
                _abandoned = new Abandoned(_held.Mode);
                operation.Complete(operation.GivenUp);
            }
        }
    }

    private async ValueTask ConvertAfterAsync(
        Task settled, LockMode mode, LockRequestOptions options, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        await Lanes.Callers.Yield(); // out of the gate
        await settled.Within(Lanes.Callers, options.Timeout, cancellation).EndOn(Lanes.Callers);
        cancellation.ThrowIfCancellationRequested();
        TimeSpan? left = options.Timeout - Stopwatch.GetElapsedTime(started);
        if (!settled.IsCompleted || left <= TimeSpan.Zero)
        {
            throw new LockTimeoutException(
                $"{mode} on '{Resource}' was not granted within {options.Timeout}: an earlier conversion has no answer yet");
        }

        await ConvertAsync(mode, options with { Timeout = left }, cancellation).On(Lanes.Callers);
    }

    // Under the gate, after a grant.
    private void SettleAbandoned()
    {
        if (_abandoned is null || _abandoned.FormerMode == _held.Mode)
        {
            EndAbandoned();
            return;
        }

        // A value that the user has set stays here until its own release or conversion.
        LockFlags flags = _held.Value.IsNone ? LockFlags.None : _held.IsValueValid ? LockFlags.ValBlk : InvalidValue;
        bool isWritten = ValueBlockRules.OnGrant(_held.Mode, _abandoned.FormerMode) == ValueTransfer.Written;
        ValueContents value = isWritten && flags == LockFlags.ValBlk ? _held.Value : default;
        LockOperation back = _operation = new LockOperation(_abandoned.FormerMode);
        _state = State.Converting;
        Lanes.Library.Queue(() =>
        {
            if (!back.IsDone)
            {
                SendConvert(back.Mode, Defaults with { Flags = isWritten ? flags : flags & LockFlags.ValBlk }, value);
            }
        });
    }

    private const LockFlags InvalidValue = LockFlags.ValBlk | LockFlags.IvValBlk;

    // Under the gate.
    private void EndAbandoned()
    {
        _abandoned?.Settled.SetResult();
        _abandoned = null;
    }

    private sealed class Abandoned(LockMode formerMode)
    {
        public LockMode FormerMode => formerMode;

        public TaskCompletionSource Settled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
