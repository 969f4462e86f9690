using System.Collections.Concurrent;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Words the refusal of a user that has reached its share, and reports it for the status while that lasts.</summary>
internal sealed class ShareRefusals(Action<string> report, CancellationToken stop)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(4);

    private readonly ConcurrentDictionary<string, bool> _reported = new();

    /// <summary>May be called under any gate, because <paramref name="lasts"/> runs on another thread.</summary>
    public string Refuse(ClientUser user, string what, long share, string option, Func<bool> lasts)
    {
        string finding = $"{user.Description} has reached its share of lockd's {what}";
        if (_reported.TryAdd(finding, true))
        {
            _ = Task.Run(() => ReportAsync(finding, lasts), CancellationToken.None);
        }

        return $"{finding}, which is {share}; use fewer, or raise {option} or --user-share";
    }

    private async Task ReportAsync(string finding, Func<bool> lasts)
    {
        do
        {
            report(finding);
            await Task.Delay(ReportInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!stop.IsCancellationRequested && lasts());

        _reported.TryRemove(finding, out _);
    }
}
