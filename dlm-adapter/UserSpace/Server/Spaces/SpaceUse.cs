namespace Cluster.Locks.UserSpace.Server;

/// <summary>Keeps a lock space joined until it is disposed; or the reason why the lock space is not served.</summary>
internal sealed class SpaceUse : IDisposable
{
    private readonly ClientUser? _user;
    private SpaceEntry? _entry;

    public SpaceUse(SpaceEntry joined, ClientUser? user) => (_entry, _user, Space) = (joined, user, joined.Joining.Result);

    public SpaceUse(string refusal, bool mayRetry = false) => (Refusal, MayRetry) = (refusal, mayRetry);

    /// <summary>Null if it was refused.</summary>
    public ServedSpace? Space { get; }

    public string? Refusal { get; }

    /// <summary>The refusal may pass without an operator's help.</summary>
    public bool MayRetry { get; }

    public void Dispose() => Interlocked.Exchange(ref _entry, null)?.EndUse(_user);
}
