using Cluster.Consensus;
using Cluster.Locks.Caching;

namespace Cluster.Locks.Mastering.Tests;

public sealed class CacheTableTests
{
    private readonly CacheTable _cache = new(3, TimeSpan.FromSeconds(10));

    [Fact]
    public void A_grown_range_serves_what_it_covers_and_gives_way_only_to_what_it_overlaps()
    {
        CachedLock grown = new(Ask("f", LockMode.PW) with { First = 100, Last = 199 }) { Range = (0, 999) };
        _cache.Put(grown, default);
        Assert.Null(_cache.Take(Ask("f", LockMode.PW) with { First = 1000, Last = 1099 }));
        Assert.Empty(_cache.Released);
        Assert.Same(grown, _cache.Take(Ask("f", LockMode.PR) with { First = 500, Last = 999 }));
        _cache.Put(grown, default);
        Assert.Null(_cache.Take(Ask("f", LockMode.PW) with { First = 999, Last = 1000 }));
        Assert.Equal([grown], _cache.Released);
    }

    [Fact]
    public void The_longest_unused_go_first_by_count_and_by_age()
    {
        CachedLock[] locks = [.. "abcd".Select(name => new CachedLock(Ask($"{name}", LockMode.PR)))];
        Array.ForEach(locks[..3], each => _cache.Put(each, Second(0)));
        _cache.Put(_cache.Take(Ask("a", LockMode.PR))!, Second(5));
        _cache.Put(locks[3], Second(6));
        _cache.Expire(Second(9));
        Assert.Equal([locks[1]], _cache.Released);
        _cache.Expire(Second(15));
        Assert.Equal([locks[1], locks[2], locks[0]], _cache.Released);
    }

    [Theory]
    [InlineData(LockMode.EX, LockMode.PR, "", false, true)]
    [InlineData(LockMode.EX, LockMode.PR, "", true, false)]
    [InlineData(LockMode.EX, LockMode.EX, "", true, true)]
    [InlineData(LockMode.EX, LockMode.CR, "", false, false)]
    [InlineData(LockMode.PR, LockMode.CW, "", false, false)]
    [InlineData(LockMode.PR, LockMode.PR, "another owner", false, false)]
    [InlineData(LockMode.PR, LockMode.PR, null, false, false)]
    public void A_lock_serves_a_request_by_mode_and_terms(
        LockMode kept, LockMode asked, string? terms, bool usesValue, bool serves)
    {
        _cache.Put(new CachedLock(Ask("r", kept)), default);
        Assert.Equal(serves, _cache.Take(new CacheRequest("r", asked, terms, usesValue)) is not null);
    }

    private static CacheRequest Ask(string resource, LockMode mode) => new(resource, mode, Terms: "");

    private static MonotonicTime Second(int second) => default(MonotonicTime) + TimeSpan.FromSeconds(second);
}
