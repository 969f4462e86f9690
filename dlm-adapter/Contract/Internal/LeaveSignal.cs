using System.Diagnostics.CodeAnalysis;

namespace Cluster.Locks.Contract;

/// <summary>
/// The switch behind <see cref="ILockSpace.LeaveRequested"/>. Unlike a loss the wish can be taken back: a new token then takes the place of the one that was signalled. For one writer.
/// </summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "Never disposed: users may look at the token for ever, and a source without a timer has nothing to free.")]
internal sealed class LeaveSignal
{
    private CancellationTokenSource _source = new();

    public CancellationToken Token => Volatile.Read(ref _source).Token;

    public bool IsRequested => Volatile.Read(ref _source).IsCancellationRequested;

    public void Set(bool isRequested)
    {
        if (isRequested == IsRequested)
        {
            return;
        }

        if (isRequested)
        {
            _source.SignalUsers(isWatched: true);
        }
        else
        {
            Volatile.Write(ref _source, new CancellationTokenSource());
        }
    }
}
