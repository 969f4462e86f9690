using Cluster.Client;
using Cluster.Locks.Contract;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>An operator drains the node: this member is asked to leave. It passes that on; its users say when they have finished.</content>
internal sealed partial class LockSpaceHost
{
    /// <summary>Whether this member is asked to leave.</summary>
    public LeaveSignal Leave { get; } = new();

    /// <summary>Names the users that have locks here, for operators; null: this process is the only one. Called without the gate; set before the first lock.</summary>
    public Func<string>? DescribeUsers { get; set; }

    private async Task FollowNodeAsync(CancellationToken stop)
    {
        try
        {
            await foreach (MembershipSnapshot seen in _membership.SnapshotsAsync(stop).ConfigureAwait(false))
            {
                bool isDrained = seen.Find(seen.Self) is { IsDraining: true };
                if (isDrained != Leave.IsRequested)
                {
                    LogDraining(Name, Id.Value, isDrained ? "asked to leave: its node is being drained" : "may stay: its node is no longer being drained");
                    Leave.Set(isDrained);
                }
            }
        }
        catch (Exception e) when (e is MembershipException or ObjectDisposedException)
        {
            // The client has ended. What follows from that is told by the group's last change.
        }
    }

    private string? StaysFor()
    {
        if (!Leave.IsRequested)
        {
            return null;
        }

        int orphans = GetOrphans().Count;
        string[] reasons =
        [
            DescribeUsers is { } describe ? describe() : $"process {Environment.ProcessId}, which has not left yet",
            orphans == 0 ? "" : $"orphans ({orphans})",
        ];
        return string.Join(", ", reasons.Where(reason => reason.Length > 0));
    }

    [LoggerMessage(
        EventId = 4122,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: {What}")]
    private partial void LogDraining(string space, ulong member, string what);
}
