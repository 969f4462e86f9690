using System.Globalization;
using Cluster.Benchmarks.Locks.Others;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Locks;

/// <summary>What is aimed at.</summary>
internal static class LocksTargets
{
    private const double LocalNs = 100;
    private const double LocalLockAsyncNs = 250;
    private const double TimesTcp = 5;
    private const double TimesRoundTrip = 2;
    private const double RemotePairsPerSecond = 250_000;
    private const int ManyLocks = 1_000_000;
    private const double RecoveryMs = 1000;
    private const double LockBytes = 300;

    /// <summary>Judges what was measured.</summary>
    public static void Judge(LocksReport report)
    {
        report.Verdicts.AddRange(Servers.ServerRow.Judge(report.Lockd ?? []));
        if (report.Local is { TryLock: { } quick })
        {
            report.Add("local lock + unlock", Inv($"<= {LocalNs:0} ns, 0 B"), Inv($"{quick.Ns:0} ns, {quick.Bytes:0.#} B"), quick.Ns <= LocalNs && quick.Bytes == 0);
        }

        if (report.Local is { LockAsync: { } full })
        {
            report.Add("local LockAsync + UnlockAsync", Inv($"<= {LocalLockAsyncNs:0} ns"), Inv($"{full.Ns:0} ns"), full.Ns <= LocalLockAsyncNs);
        }

        foreach (MemoryLinkRow row in report.Memory?.Rows ?? [])
        {
            report.Add(Inv($"in-memory link, times loopback TCP, {row.Callers} at once"), Inv($">= {TimesTcp:0}"), Inv($"{row.Times:0.0}"), row.Times >= TimesTcp);
        }

        if (report.Cached is { } cached)
        {
            double ns = Math.Max(cached.ExclusiveNs, cached.SharedNs);
            report.Add("cached lock + unlock through lockd", Inv($"<= {CachedPart.TargetNs:0} ns"), Inv($"{ns:0} ns"), ns <= CachedPart.TargetNs);
        }

        if (report.Remote is { } remote)
        {
            double times = remote.Lock.P50Us / remote.RoundTrip.P50Us;
            report.Add("remote lock, times the raw round trip", Inv($"<= {TimesRoundTrip:0.0}"), Inv($"{times:0.00}"), times <= TimesRoundTrip);
            report.Add(
                "remote lock + unlock, many at once", Inv($">= {RemotePairsPerSecond:0}/s"), Inv($"{remote.PairsPerSecond:0}/s"), remote.PairsPerSecond >= RemotePairsPerSecond);
        }

        report.Verdicts.AddRange(RangesPart.Judge(report.Ranges));
        if (report.Recovery?.FirstOrDefault(row => row.Locks == ManyLocks) is { } recovery)
        {
            report.Add("recovery with 1,000,000 locks to re-master", Inv($"<= {RecoveryMs:0} ms"), Inv($"{recovery.Ms:0} ms"), recovery.Ms <= RecoveryMs);
        }

        foreach (IGrouping<int, ServiceRow> rows in (report.Services ?? []).GroupBy(row => row.Clients))
        {
            double own = rows.First(row => IsOwn(row)).PairsPerSecond;
            if (rows.Where(row => !IsOwn(row)).MaxBy(row => row.PairsPerSecond) is { } best)
            {
                double times = own / best.PairsPerSecond;
                report.Add(Inv($"lock + unlock with {rows.Key} clients, times the fastest other ({best.Service})"), ">= 1", Inv($"{times:0.0}"), times >= 1);
            }
        }

        if (report.Deaths is { } deaths)
        {
            report.Add("deaths: violations, and locks lost", "0, 0", Inv($"{deaths.Violations}, {deaths.Lost}"), deaths.Violations + deaths.Lost == 0);
            report.Add("memory of an uncontended lock at its master", Inv($"<= {LockBytes:0} B"), Inv($"{deaths.TableBytes:0} B"), deaths.TableBytes <= LockBytes);
            report.Add("the same, with its holder and the directory", Inv($"<= {LockBytes:0} B"), Inv($"{deaths.TotalBytes:0} B"), deaths.TotalBytes <= LockBytes);
        }
    }

    private static bool IsOwn(ServiceRow row) => row.Service.StartsWith(OthersPart.Own, StringComparison.Ordinal);

    private static void Add(this LocksReport report, string what, string target, string measured, bool met) =>
        report.Verdicts.Add(new Verdict(what, target, measured, met));

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
