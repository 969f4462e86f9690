using System.Globalization;

namespace Cluster.Fencing.Kubernetes;

/// <summary>An annotation written with the out-of-service taint, so that any daemon can recognize and remove it.</summary>
/// <param name="Since">The <c>timeAdded</c> of the taint. Under any other taint the mark is void.</param>
/// <param name="Operation">The fence operation.</param>
/// <param name="BootId">The boot that was proven stopped.</param>
public sealed record TaintMark(string Since, ulong Operation, string BootId)
{
    internal string Text => $"{Since},{Operation},{BootId}";

    internal static TaintMark? Parse(string text) =>
        text.Split(',', 3) is [{ Length: > 0 } since, var number, var boot]
        && ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var operation)
            ? new TaintMark(since, operation, boot)
            : null;
}
