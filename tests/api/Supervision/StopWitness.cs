namespace Cluster.Api.Planning.Tests;

/// <summary>For how long stops were called in vain during one boot of a machine. It knows nothing of the supervisor.</summary>
internal sealed class StopWitness
{
    private long? _inVainMs;
    private long _pausedMs;

    public long LongestMs { get; private set; }

    public void Called(bool hasWorked, long tookMs) => _inVainMs = hasWorked ? null : _inVainMs ?? tookMs;

    /// <summary>No process can tell the first second of a pause from a slow step.</summary>
    public void Pass(int milliseconds, bool isPaused)
    {
        _pausedMs = isPaused ? _pausedMs + milliseconds : 0;
        _inVainMs += _pausedMs <= 1000 ? milliseconds : 0;
        LongestMs = Math.Max(LongestMs, _inVainMs ?? 0);
    }
}
