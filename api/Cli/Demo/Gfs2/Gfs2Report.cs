namespace Cluster.Api.Cli.Demo.Gfs2;

/// <summary>What came of the file system in <c>demo --gfs2</c>.</summary>
/// <param name="Kernel">The guests' kernel release.</param>
/// <param name="Increments">Increments under flock that were synced and confirmed.</param>
/// <param name="CounterExact">The counter holds each of them once, and at most one more, which the fenced node left.</param>
/// <param name="FsckClean"><c>fsck.gfs2 -n</c> found nothing after the last unmount.</param>
/// <param name="PowerOffs">How often a BMC switched a guest off.</param>
internal sealed record Gfs2Report(string Kernel, int Increments, bool CounterExact, bool FsckClean, int PowerOffs);
