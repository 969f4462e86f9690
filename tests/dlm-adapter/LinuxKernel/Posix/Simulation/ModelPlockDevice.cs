namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>The kernel's side of /dev/dlm_plock, with the matching of 6.1 and 6.12. Thread-safe.</summary>
internal sealed class ModelPlockDevice : IPlockDevice
{
    private readonly object _gate = new();
    private readonly List<PlockCall> _unread = [];
    private readonly List<PlockCall> _read = [];

    /// <summary>Called before and after each system call, where a process can be killed.</summary>
    public Action? AtSystemCall { get; set; }

    /// <summary>Answers that went to another request than their own; the kernel warns of them.</summary>
    public int Mismatches { get; private set; }

    public PlockCall Call(PlockRecord request) => Send(new PlockCall(request));

    /// <summary>A signal, from Linux 6.6.</summary>
    public PlockCall Interrupt(PlockCall waiter) =>
        Send(new PlockCall(waiter.Request with { Operation = PlockOperation.Cancel, Waits = false }) { Interrupts = waiter });

    /// <summary>A fatal signal, in Linux 6.1.</summary>
    public void Kill(PlockCall waiter)
    {
        lock (_gate)
        {
            _unread.Remove(waiter);
            _read.Remove(waiter);
            waiter.End(waiter.Request with { Result = PlockResult.Interrupted });
            Call(Fcntl.Close(waiter.Request.Process) with { Inode = waiter.Request.Inode });
        }
    }

    public bool Wait(int timeoutMs)
    {
        lock (_gate)
        {
            return _unread.Count > 0 || (timeoutMs > 0 && Monitor.Wait(_gate, timeoutMs));
        }
    }

    public bool TryRead(ref PlockRecord place)
    {
        AtSystemCall?.Invoke();
        lock (_gate)
        {
            if (_unread is not [var next, ..])
            {
                return false;
            }

            _unread.RemoveAt(0);
            place = next.Request;
            if (!place.IsClose)
            {
                _read.Add(next);
            }
        }

        AtSystemCall?.Invoke();
        return true;
    }

    public void Write(ReadOnlySpan<PlockRecord> answers)
    {
        Assert.InRange(answers.Length, 1, IPlockDevice.MaxWrite);
        AtSystemCall?.Invoke();
        lock (_gate)
        {
            foreach (PlockRecord answer in answers)
            {
                Deliver(answer);
            }
        }

        AtSystemCall?.Invoke();
    }

    private PlockCall Send(PlockCall call)
    {
        lock (_gate)
        {
            _unread.Add(call);
            Monitor.PulseAll(_gate);
            return call;
        }
    }

    private void Deliver(PlockRecord answer)
    {
        PlockCall? call = answer.Waits
            ? _read.Find(each => each.Request == answer with { Result = default })
            : _read.Find(each => !each.Request.Waits && each.Request.Space == answer.Space);
        if (call is null)
        {
            return;
        }

        _read.Remove(call);
        Mismatches += (call.Request.Holder, call.Request.Operation) == (answer.Holder, answer.Operation) ? 0 : 1;
        call.End(answer);
        if (call.Interrupts is { } waiter && answer.Result == PlockResult.Success)
        {
            _read.Remove(waiter);
            waiter.End(waiter.Request with { Result = PlockResult.Interrupted });
        }
    }
}
