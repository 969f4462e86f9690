namespace Cluster.Fencing.Redfish;

/// <summary>
/// What was found out about the account's privilege, for a while: it takes as many requests as all the rest of a probe, BMCs are slow, and roles hardly ever change. A privilege that
/// was missing is looked for each time, so that its being given shows at once.
/// </summary>
internal sealed class KnownPrivilege(TimeProvider time)
{
    private static readonly TimeSpan s_goodFor = TimeSpan.FromMinutes(10);

    private (ProbeVerdict Verdict, string Role) _known;
    private long? _since;

    public async Task<(ProbeVerdict Verdict, string Role)> LookAsync(Func<Task<(ProbeVerdict Verdict, string Role)>> look)
    {
        if (_since is { } since && _known.Verdict != ProbeVerdict.Bad && time.GetElapsedTime(since) < s_goodFor)
        {
            return _known;
        }

        _known = await look().ConfigureAwait(false);
        _since = time.GetTimestamp();
        return _known;
    }
}
