using System.Globalization;

namespace Cluster.Fencing.Kubernetes;

/// <summary>An annotation written with the out-of-service taint, so that any daemon can recognize and remove it.</summary>
/// <param name="Since">The <c>timeAdded</c> of the taint. Under any other taint the mark is void.</param>
/// <param name="Operation">The fence operation.</param>
/// <param name="BootId">The boot that was proven stopped.</param>
public sealed record TaintMark(string Since, ulong Operation, string BootId)
{
    // The time is taken before the patch is sent, webhooks can hold that for 34 s, and API servers' clocks differ a little.
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(45);

    internal string Text => $"{Since},{Operation},{BootId}";

    internal bool Precedes(string timestamp) =>
        DateTimeOffset.TryParse(timestamp, CultureInfo.InvariantCulture, out var time)
        && DateTimeOffset.TryParse(Since, CultureInfo.InvariantCulture, out var since)
        && time - since > s_margin;

    internal static TaintMark? Parse(string text) =>
        text.Split(',', 3) is [{ Length: > 0 } since, var number, var boot]
        && ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var operation)
            ? new TaintMark(since, operation, boot)
            : null;
}
