using System.Globalization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Locks;

/// <summary>The report for people.</summary>
internal static class LocksText
{
    public static string Head(MachineReport machine)
    {
        string warning = machine.LoadAverage > machine.Cores / 4.0 ? "\nWARNING: other work runs on this machine; the numbers are worse than they need be" : "";
        string quick = machine.Quick ? "\nquick run: the numbers mean nothing" : "";
        return Inv($"{machine.Processor}, {machine.Cores} cores, Linux {machine.Kernel}, {machine.Runtime}; load average {machine.LoadAverage:0.0}{warning}{quick}\n");
    }

    public static string Of(LocalReport local) =>
        Row("local", "TryLock + Unlock", local.TryLock)
        + Row("", "TryConvert", local.TryConvert)
        + Row("", "LockAsync + UnlockAsync", local.LockAsync)
        + Row("", "ConvertAsync", local.ConvertAsync)
        + Row("", "concurrent dictionary, add + remove", local.Dictionary)
        + Inv($"{"",-9} TryLock + Unlock on one thread {local.PairsPerSecond:0}/s, on two {local.PairsPerSecondOnTwo:0}/s (x {local.PairsPerSecondOnTwo / local.PairsPerSecond:0.0}; threads that share nothing: x {local.MachineScaling:0.0})\n");

    public static string Of(RemoteReport remote) => Inv(
        $"""
        remote    lock, one at a time p50 {remote.Lock.P50Us:0.0} us, p99 {remote.Lock.P99Us:0.0} us; raw round trip p50 {remote.RoundTrip.P50Us:0.0} us
                  lock + unlock, {remote.Outstanding} at once {remote.PairsPerSecond:0}/s, {remote.CpuUsPerPair:0.0} us of CPU time and {remote.BytesPerPair:0} B allocated each

        """);

    public static string Of(IReadOnlyList<TableRow> table) => string.Concat(
        table.Select((row, i) => Inv($"{(i == 0 ? "table" : ""),-9} {row.Operation,-36} {row.Us,8:0.0} us   Linux in 2001: {row.LinuxUs:0.0} us\n")));

    public static string Of(RecoveryRow row) => Inv($"{"recovery",-9} {row.Locks,9} locks {row.Ms,10:0.0} ms, {row.CollectionMs:0.0} ms of it garbage collections\n");

    public static string Of(ServiceRow row) =>
        Inv($"{"others",-9} {row.Service,-32} {row.Clients,3} clients {row.PairsPerSecond,8:0} pairs/s   p50 {row.Latency.P50Us:0} us, p99 {row.Latency.P99Us:0} us\n");

    public static string Of(DeathsReport deaths) => Inv(
        $"""
        deaths    {deaths.Deaths} deaths, {deaths.Members} members, {deaths.Resources} resources: {deaths.Grants} grants checked, {deaths.Violations} violations, {deaths.Lost} locks lost
                  {deaths.ProcessorMsPerDeath:0} ms of CPU time of all members together for one death
                  an uncontended lock takes {deaths.TableBytes:0} B at its master, {deaths.TotalBytes:0} B with its holder and the directory

        """);

    private static string Row(string part, string what, OperationCost cost) => Inv($"{part,-9} {what,-36} {cost.Ns,8:0} ns {cost.Bytes,6:0} B\n");

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
