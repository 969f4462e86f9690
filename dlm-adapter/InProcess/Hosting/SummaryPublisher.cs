using Cluster.Consensus;
using Cluster.Threading;

namespace Cluster.Locks.Hosting;

/// <summary>Carries a member's lock summaries to its daemon, one at a time. Later requests share the next.</summary>
/// <param name="host">The member.</param>
/// <param name="isWanted">Whether the group is to have a summary now.</param>
internal sealed class SummaryPublisher(LockSpaceHost host, Func<bool> isWanted)
{
    private bool _isPublishing;

    /// <summary>Called within a step: at each tick, and when a request waits for a summary.</summary>
    public void PublishIfDue(MonotonicTime now)
    {
        if (!_isPublishing && host.Core.NextSummary(isWanted(), now) is { } next)
        {
            _isPublishing = true;
            _ = PublishAsync(next.Serial, next.Text);
        }
    }

    private async Task PublishAsync(ulong serial, string text)
    {
        bool isAccepted = false;
        try
        {
            await Lanes.Library.Yield();
            isAccepted = await host.GroupMembership.TrySummarizeAsync(serial, text, host.Loss.Token).On(Lanes.Library);
        }
        finally
        {
            lock (host.Gate)
            {
                _isPublishing = false;
                if (isAccepted)
                {
                    host.Step(this, static (publisher, now) => publisher.Confirm(now));
                }
            }
        }
    }

    private void Confirm(MonotonicTime now)
    {
        host.Core.ConfirmSummary(now);
        PublishIfDue(now);
    }
}
