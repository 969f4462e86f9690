namespace Cluster.Locks.Contract.Coordination;

/// <summary>A won <see cref="Election"/>. Disposing it resigns.</summary>
public sealed class Leadership : IAsyncDisposable
{
    private readonly HeldLock _office;
    private Func<ValueTask>? _resign;

    internal Leadership(HeldLock office, Func<ValueTask> resign)
    {
        _office = office;
        _resign = resign;
    }

    /// <summary>The fencing token of this term: see <see cref="HeldLock.Token"/>.</summary>
    public FencingToken Token => _office.Token;

    /// <summary>Signalled when the leadership is lost. Stop leading, then resign: the next candidate waits for that.</summary>
    public CancellationToken Lost => _office.Lost;

    /// <inheritdoc cref="HeldLock.IsValid"/>
    public bool IsValid => _office.IsValid;

    /// <summary>Lets the next candidate lead. Waits at most a second, to notify observers. A second call does nothing.</summary>
    public ValueTask ResignAsync() => Interlocked.Exchange(ref _resign, null)?.Invoke() ?? default;

    /// <inheritdoc cref="ResignAsync"/>
    public ValueTask DisposeAsync() => ResignAsync();
}
