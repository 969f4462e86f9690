namespace Cluster.Locks.UserSpace.Server;

/// <summary>Keeps a lock space joined until it is disposed; or the reason why the lock space is not served.</summary>
internal sealed class SpaceUse : IDisposable
{
    private SpaceEntry? _entry;

    public SpaceUse(SpaceEntry joined) => (_entry, Space) = (joined, joined.Joining.Result);

    public SpaceUse(string refusal, bool mayRetry = false) => (Refusal, MayRetry) = (refusal, mayRetry);

    /// <summary>Null if it was refused.</summary>
    public ServedSpace? Space { get; }

    public string? Refusal { get; }

    /// <summary>The refusal may pass without an operator's help.</summary>
    public bool MayRetry { get; }

    public void Dispose() => Interlocked.Exchange(ref _entry, null)?.EndUse();
}
