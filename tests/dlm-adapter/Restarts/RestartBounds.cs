namespace Cluster.Locks.Tests.Restarts;

/// <summary>How often each thing may happen in one run of the search of restarts.</summary>
internal record struct RestartBounds
{
    /// <summary>The first lockd has an orphan in place of a client.</summary>
    public bool HasOrphan { get; init; }

    public int LockdKills { get; set; }

    public int DaemonKills { get; set; }

    /// <summary>
    /// Calls to the daemon that are refused, or time out and are carried out, and writes of the member record that fail.
    /// </summary>
    public int Failures { get; set; }

    /// <summary>The record of grants is deleted while no lockd runs, so that only a sealed replay can restore the lock.</summary>
    public int LostRecords { get; set; }

    public int Requests { get; set; }

    /// <summary>The client releases its lock, or the orphan is purged.</summary>
    public int Releases { get; set; }

    /// <summary>lockd finds the session idle.</summary>
    public int Idles { get; set; }

    /// <summary>The client connects to a later lockd, and replays.</summary>
    public int Returns { get; set; }

    /// <summary>The client exits, or gives its session up and reports that.</summary>
    public int ClientEnds { get; set; }

    /// <summary>lockd gets SIGTERM. Only with an orphan.</summary>
    public int HandOvers { get; set; }

    /// <summary>The member ends while its lockd runs on. Only with an orphan.</summary>
    public int Expulsions { get; set; }

    public override readonly string ToString()
    {
        (int Count, string Name)[] all =
        [
            (LockdKills, "kills of lockd"), (DaemonKills, "kills of clusterd"), (HandOvers, "hand-overs"),
            (Expulsions, "expulsions"), (Failures, "failures"), (LostRecords, "lost records"), (Requests, "requests"),
            (Releases, "releases"), (Idles, "idle times"), (Returns, "returns"), (ClientEnds, "client ends"),
        ];
        return $"{(HasOrphan ? "an orphan" : "a client")}; "
            + string.Join(", ", all.Where(each => each.Count > 0).Select(each => $"{each.Name} {each.Count}"));
    }
}
