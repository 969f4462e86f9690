using Cluster.Benchmarks.Locks.Rig;
using Cluster.Benchmarks.Report;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;

namespace Cluster.Benchmarks.Locks;

/// <summary>One range lock and unlock beside others on its resource.</summary>
/// <param name="Granted">How many ranges are held meanwhile.</param>
/// <param name="Exact">The range as requested.</param>
/// <param name="Growing">With growth to the whole gap.</param>
internal sealed record RangesRow(int Granted, OperationCost Exact, OperationCost Growing);

/// <summary>How the cost of a range request depends on the number of granted ranges.</summary>
internal static class RangesPart
{
    public const string Method = "ranges: LockAsync and UnlockAsync in EX on the local master, each time in another random gap "
        + "between the ranges that are held in EX on the same resource; medians of batches of a thousand";

    private const double MaxTimes = 3;
    private const ulong Block = 4096;

    public static async Task<IReadOnlyList<RangesRow>> RunAsync(LocksOptions options) =>
        [await MeasureAsync(options, 1000), await MeasureAsync(options, options.Quick ? 10_000 : 100_000)];

    public static string Describe(IReadOnlyList<RangesRow> rows) => string.Concat(rows.Select(row => FormattableString.Invariant(
        $"ranges    among {row.Granted,6} {row.Exact.Ns,8:0} ns {row.Exact.Bytes,6:0} B, growing {row.Growing.Ns:0} ns\n")));

    public static IEnumerable<Verdict> Judge(IReadOnlyList<RangesRow>? rows)
    {
        if (rows is [var few, var many])
        {
            double times = Math.Max(many.Exact.Ns / few.Exact.Ns, many.Growing.Ns / few.Growing.Ns);
            yield return new Verdict(
                FormattableString.Invariant($"range request among {many.Granted:N0} granted, times one among {few.Granted:N0}"),
                FormattableString.Invariant($"<= {MaxTimes:0.0}"),
                FormattableString.Invariant($"{times:0.00}"),
                times <= MaxTimes);
        }
    }

    private static async Task<RangesRow> MeasureAsync(LocksOptions options, int granted)
    {
        await using LockRig rig = await LockRig.StartAsync(1);
        LockSpace space = rig[0].Space;
        Random random = new(options.Seed);

        // In random order, so that neighbours in the file are not neighbours in memory.
        int[] places = [.. Enumerable.Range(0, granted)];
        random.Shuffle(places);
        foreach (int place in places)
        {
            await space.LockAsync("file", LockMode.EX, new LockRequestOptions { Range = BlockAt(4 * place) });
        }

        GC.Collect();
        return new RangesRow(granted, Measure(grow: false), Measure(grow: true));

        OperationCost Measure(bool grow) => OperationCost.Measure(options.Each, async count =>
        {
            for (int each = 0; each < count; each++)
            {
                LockRequestOptions request = new() { Range = BlockAt((4 * random.Next(granted)) + 2), Grow = grow };
                await (await space.LockAsync("file", LockMode.EX, request)).UnlockAsync();
            }
        });
    }

    private static LockRange BlockAt(int index) => new((ulong)index * Block, (((ulong)index + 1) * Block) - 1);
}
