using Microsoft.Extensions.Logging;

namespace Cluster.Fencing.PlugIns;

/// <summary>The daemon's log, which is there only after the plug-ins were loaded. What is to be told before is kept until then.</summary>
internal sealed class LateLog
{
    private const int MostKept = 100;
    private readonly Lock _lock = new();
    private readonly List<Action<ILogger>> _kept = [];
    private ILogger? _log;

    /// <summary>Logs now or later.</summary>
    public void Tell(Action<ILogger> line)
    {
        ILogger? log;
        lock (_lock)
        {
            log = _log;
            if (log is null && _kept.Count < MostKept)
            {
                _kept.Add(line);
            }
        }

        if (log is not null)
        {
            line(log);
        }
    }

    /// <summary>The log is there.</summary>
    public void Begin(ILogger log)
    {
        lock (_lock)
        {
            _kept.ForEach(line => line(log));
            _kept.Clear();
            _log = log;
        }
    }
}
