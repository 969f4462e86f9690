namespace Cluster.Fencing.PlugIns;

/// <summary>How long the plug-ins' process stays ended: not at all after a long life or the first short one, then longer each time. Not safe for concurrent calls.</summary>
internal sealed class RestartPause(TimeProvider time)
{
    private static readonly TimeSpan s_first = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_longLife = TimeSpan.FromMinutes(1);
    private long _began = time.GetTimestamp();
    private long _ended;

    /// <summary>How many short lives there were since the last long one.</summary>
    public int ShortLives { get; private set; }

    /// <summary>How long it is until it may be started.</summary>
    public TimeSpan Left
    {
        get
        {
            if (ShortLives <= 1)
            {
                return TimeSpan.Zero;
            }

            var pause = s_first * Math.Pow(2, Math.Min(ShortLives - 2, 10));
            var left = (pause < s_longest ? pause : s_longest) - time.GetElapsedTime(_ended);
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>It is started.</summary>
    public void Began() => _began = time.GetTimestamp();

    /// <summary>It has ended, or could not be started.</summary>
    public void Ended()
    {
        _ended = time.GetTimestamp();
        ShortLives = time.GetElapsedTime(_began, _ended) >= s_longLife ? 0 : ShortLives + 1;
    }
}
