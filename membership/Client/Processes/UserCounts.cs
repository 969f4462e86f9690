namespace Cluster.Client.Processes;

/// <summary>How many of one thing each user has. Safe for use from any thread.</summary>
internal sealed class UserCounts<TUser>
    where TUser : notnull
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TUser, int> _counts = [];
    private int _all;

    public (int Own, int All) Of(TUser user) => Add(user, 0);

    /// <summary>Returns the counts from before the change.</summary>
    public (int Own, int All) Add(TUser user, int change)
    {
        lock (_gate)
        {
            _counts.Remove(user, out int own);
            if (own + change != 0)
            {
                _counts[user] = own + change;
            }

            _all += change;
            return (own, _all - change);
        }
    }
}
