using Cluster.Consensus;
using Cluster.Locks.Caching;
using Cluster.Locks.Eviction;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// A client process with a cache and several users, and the deadlines that its node's lock server keeps for it.
/// </summary>
internal sealed class SimulatedClient(ulong member, CacheTable cache, NoticeDeadlines<SimulatedClient.Kept> deadlines)
{
    public ulong Member => member;

    public CacheTable Cache => cache;

    public NoticeDeadlines<Kept> Deadlines => deadlines;

    public User[] Users { get; } = [new(), new(), new()];

    /// <summary>What the lock server has sent and the process has not read.</summary>
    public Queue<Action> Inbox { get; } = new();

    public List<Kept> Locks { get; } = [];

    public MonotonicTime FrozenUntil { get; set; }

    /// <summary>When the policy for late holders kills it; null unless it is evicted.</summary>
    public MonotonicTime? KillAt { get; set; }

    internal sealed class Kept(CacheRequest request, SimulatedClient client) : CachedLock(request)
    {
        public SimulatedClient Client => client;

        public LockId Id { get; set; }

        /// <summary>The newest grant that the lock server knows; none before the first and after the release.</summary>
        public FencingToken Grant { get; set; }

        /// <summary>When a notice first went out under that grant, or progress came in since.</summary>
        public MonotonicTime? QuietSince { get; set; }

        /// <summary>When a user was last seen to wait for a mode that this lock excludes.</summary>
        public MonotonicTime WantedAt { get; set; }
    }

    internal sealed class User
    {
        public Kept? Lock { get; set; }

        public LockMode Mode { get; set; }

        /// <summary>Its number in the history while it holds the lock; else 0.</summary>
        public int Number { get; set; }

        public TimeSpan Called { get; set; }

        public MonotonicTime AskedAt { get; set; }

        /// <summary>When it releases the lock, or gives its request up.</summary>
        public MonotonicTime Until { get; set; }
    }
}
