namespace Cluster.Locks.Mastering;

/// <summary>The part of <see cref="LockSpaceEffects"/> that is for <see cref="Hosting.UserTries"/>.</summary>
internal sealed class TryEffects
{
    /// <summary>For completions with <see cref="LockStatus.Again"/>: the locks that the master has named.</summary>
    public Dictionary<LockId, IReadOnlyList<LockId>> Obstacles { get; } = [];

    /// <summary>Questions and answers, also those from this member to itself.</summary>
    public Queue<(Membership.MemberId From, LockMessageBody Body)> Arrived { get; } = new();

    /// <summary>The time of <see cref="UseExchange.WakeAt"/> has come.</summary>
    public bool IsDue { get; set; }

    public bool IsEmpty => Arrived.Count == 0 && !IsDue;

    public void Clear()
    {
        Obstacles.Clear();
        Arrived.Clear();
        IsDue = false;
    }
}
