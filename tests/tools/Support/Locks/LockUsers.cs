using Cluster.Locks.Contract;

namespace Cluster.Locks.Tests.Support;

/// <summary>Users of a lock space who are at work on one machine, each on its own, and end with it.</summary>
public sealed class LockUsers : IDisposable
{
    private readonly CancellationTokenSource _power = new();
    private readonly LockHistory _history;
    private readonly List<LockUser> _users;
    private readonly Task _work;
    private volatile bool _enough;

    /// <summary>Sets them to work.</summary>
    /// <param name="history">Where all they do is recorded.</param>
    /// <param name="spaces">One for each user; may be the same.</param>
    /// <param name="seed">What they do follows from it; when, does not.</param>
    public LockUsers(LockHistory history, IEnumerable<ILockSpace> spaces, int seed)
    {
        _history = history;
        _users = [.. spaces.Select(s => history.AddUser(s, _power.Token))];
        _work = Task.WhenAll(_users.Select((u, i) => Task.Run(() => LockWorkload.RunAsync(u, (seed * 10) + i, () => _enough))));
    }

    /// <summary>
    /// Switches the machine off: ends when nobody does anything there any more. Only then may others hear that it is proven.
    /// </summary>
    public async Task PowerOffAsync()
    {
        await _power.CancelAsync();
        await _work;
        _users.ForEach(u => u.Lose());
        _history.Rebuilding();
    }

    /// <summary>Lets everybody finish and release what they hold.</summary>
    public Task FinishAsync()
    {
        _enough = true;
        return _work;
    }

    /// <inheritdoc/>
    public void Dispose() => _power.Dispose();
}
