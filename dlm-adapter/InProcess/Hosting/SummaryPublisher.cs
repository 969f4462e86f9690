using Cluster.Consensus;
using Cluster.Threading;

namespace Cluster.Locks.Hosting;

/// <summary>Carries a member's lock summaries to its daemon, one at a time.</summary>
internal sealed class SummaryPublisher(LockSpaceHost host)
{
    private Task<bool>? _answer;

    /// <summary>Called within a step.</summary>
    public void Tick(bool isWanted, MonotonicTime now)
    {
        if (_answer is { IsCompleted: false })
        {
            return;
        }

        if (_answer is { IsCompletedSuccessfully: true } && _answer.Result)
        {
            host.Core.ConfirmSummary(now);
        }

        _answer = host.Core.NextSummary(isWanted, now) is { } next ? PublishAsync(next.Serial, next.Text) : null;
    }

    private async Task<bool> PublishAsync(ulong serial, string text)
    {
        await Lanes.Library.Yield();
        return await host.GroupMembership.TrySummarizeAsync(serial, text, host.Loss.Token).On(Lanes.Library);
    }
}
