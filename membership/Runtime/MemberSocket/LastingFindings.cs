using System.Collections.Concurrent;

namespace Cluster.Runtime.MemberSocket;

/// <summary>A few clauses for the status, each for as long as it is true. Safe for use from any thread.</summary>
internal sealed class LastingFindings
{
    private const int MaxFindings = 16;
    private const int MaxFindingLength = 200;
    private const long ReportLastsMs = 10_000;

    private readonly ConcurrentDictionary<string, Func<bool>> _findings = new();

    public string[] Current()
    {
        foreach (KeyValuePair<string, Func<bool>> over in _findings.Where(each => !each.Value()))
        {
            _findings.TryRemove(over);
        }

        return [.. _findings.Keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Takes a lock server's finding, which ends up on an operator's terminal.</summary>
    public void TakeReport(string finding)
    {
        long until = Environment.TickCount64 + ReportLastsMs;
        Keep(
            string.Concat(finding.Take(MaxFindingLength).Select(each => char.IsBetween(each, ' ', '~') ? each : '?')),
            () => Environment.TickCount64 < until);
    }

    public void Keep(string finding, Func<bool> lasts)
    {
        if (_findings.ContainsKey(finding) || Current().Length < MaxFindings)
        {
            _findings[finding] = lasts;
        }
    }
}
