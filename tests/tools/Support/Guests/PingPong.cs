using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Tests.Support.Guests;

/// <summary>CTDB's <c>ping_pong</c> on several guests: each walks around a ring of one-byte fcntl locks.</summary>
public sealed partial class PingPong
{
    private readonly GuestJob[] _jobs;

    /// <summary>Starts it. The ring has one lock more than there are guests, or they would deadlock.</summary>
    /// <param name="guests">Where it runs.</param>
    /// <param name="file">The file with the locks.</param>
    /// <param name="options">With <c>-rw</c>, each guest also increments the byte that it has locked.</param>
    public PingPong(IReadOnlyList<Guest> guests, string file, string options = "") =>
        _jobs = [.. guests.Select(guest => guest.Start($"exec ping_pong {options} {file} {guests.Count + 1}"))];

    /// <summary>For each guest, how much a byte had grown between two visits, each time that changed.</summary>
    public int[][] Increments => [.. _jobs.Select(job => Numbers(Increment(), job))];

    /// <summary>For each guest, its locks and unlocks a second; it reports them about once a second.</summary>
    private int[][] Rates => [.. _jobs.Select(job => Numbers(Rate(), job))];

    /// <summary>Waits for so many further reports from each guest.</summary>
    /// <returns>The sum of the guests' mean rates in these reports.</returns>
    /// <exception cref="InvalidOperationException">A call failed, or the program exited.</exception>
    public async Task<double> MeasureAsync(int reports, CancellationToken cancellation)
    {
        int[] before = [.. Rates.Select(rates => rates.Length)];
        await GuestWait.UntilAsync(
            () => _jobs.Any(job => job.Completion.IsCompleted || job.Output.Contains("failed", StringComparison.Ordinal))
                ? throw new InvalidOperationException($"ping_pong failed: {this}")
                : Rates.Zip(before).All(each => each.First.Length >= each.Second + reports),
            () => $"{reports} more reports of ping_pong: {this}",
            cancellation);
        return Rates.Zip(before).Sum(each => each.First.Skip(each.Second).Take(reports).Average());
    }

    /// <summary>Kills it; it has no other end.</summary>
    public async Task StopAsync(CancellationToken cancellation)
    {
        Array.ForEach(_jobs, job => job.Signal("KILL"));
        await GuestWait.UntilAsync(() => _jobs.All(job => job.Completion.IsCompleted), () => "ping_pong's end", cancellation);
    }

    /// <inheritdoc/>
    public override string ToString() => string.Concat(_jobs.Select(job => $"\n{job.Output.ReplaceLineEndings(";")}"));

    private static int[] Numbers(Regex pattern, GuestJob job) =>
        [.. pattern.Matches(job.Output).Select(match => int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))];

    [GeneratedRegex(@"data increment = (\d+)\n")]
    private static partial Regex Increment();

    [GeneratedRegex(@"(\d+) locks/sec")]
    private static partial Regex Rate();
}
