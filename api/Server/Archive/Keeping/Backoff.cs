namespace Cluster.Api.Archive.Keeping;

/// <summary>Pauses between tries: each up to twice as long as the one before, and none the same on two nodes.</summary>
internal sealed class Backoff(TimeSpan first, TimeSpan longest, Random random)
{
    private double _times = 1;

    public TimeSpan Next()
    {
        TimeSpan pause = first * _times < longest ? first * _times : longest;
        _times = Math.Min(_times * 2, longest / first);
        return pause * (0.5 + (random.NextDouble() / 2));
    }

    public void Reset() => _times = 1;
}
