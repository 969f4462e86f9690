namespace Cluster.Fencing.PoisonPill;

/// <summary>How a node gets on with one of its devices.</summary>
/// <param name="Device">Its path.</param>
/// <param name="ReadAge">How long ago the newest good read began; null when there was none.</param>
/// <param name="Reads">Good reads so far.</param>
/// <param name="Failures">Reads and writes that failed so far, and messages that were damaged.</param>
/// <param name="Trouble">Why the last try was none; empty when it was good.</param>
public sealed record PillDeviceStatus(string Device, TimeSpan? ReadAge, long Reads, long Failures, string Trouble);
