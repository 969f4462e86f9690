using Cluster.Locks.Mastering;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>What the members know of each other: abilities and load.</content>
internal sealed partial class LockSpaceHost
{
    /// <summary>True when this member has no lock and masters none, so that leaving would rebuild nothing.</summary>
    public bool IsUnused
    {
        get
        {
            lock (_gate)
            {
                return LockCount == 0 && (_ended || _core.Counters.MasteredLocks == 0);
            }
        }
    }

    /// <inheritdoc cref="LockSpaceCore.AllHave"/>
    public bool AllHave(Abilities ability)
    {
        lock (_gate)
        {
            return _core.AllHave(ability);
        }
    }

    /// <inheritdoc cref="LockSpaceCore.DescribeLacking"/>
    public string DescribeLacking(Abilities ability)
    {
        lock (_gate)
        {
            return _core.DescribeLacking(ability);
        }
    }

    private void ReportLoad()
    {
        int percent = _options.MeasureLoad(); // reads a file, so not under the gate
        bool wasBusy, isBusy;
        lock (_gate)
        {
            wasBusy = _core.IsBusy;
            Follow((Host: this, percent), static (s, now) => s.Host._core.SetLoad(s.percent, now));
            isBusy = _core.IsBusy;
        }

        if (isBusy != wasBusy)
        {
            LogLoad(Name, Id.Value, isBusy ? "busy" : "idle", percent);
        }
    }

    [LoggerMessage(
        EventId = 4350,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: its node counts as {State} for mastering (CPU load {Percent} %)")]
    private partial void LogLoad(string space, ulong member, string state, int percent);
}
