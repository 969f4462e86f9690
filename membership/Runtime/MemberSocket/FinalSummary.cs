using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Runtime.MemberSocket;

/// <summary>Publishes the lock summary that a member has left in its file, so that its holders block nothing else (L6).</summary>
internal static class FinalSummary
{
    // An ordinary restart has taken over the holders by then, and so costs no further recovery.
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(3);
    private static readonly FileLimit s_limit = new("a lock summary", 2 * LockSummary.Bytes);

    /// <summary>For a member that has left or exited. Reads the file before it first waits, as a successor replaces it.</summary>
    public static async Task PublishAsync(IMemberHost host, MemberSession.Stay stay, CancellationToken stop)
    {
        string summary = Read(stay.Join.SummaryFile, LockSummary.StampOf(stay.Member, stay.Join.KeyFingerprint));
        await host.Lease.WaitUntilResumedAsync(stop).ConfigureAwait(false);
        do
        {
            await Task.Delay(s_delay, stop).ConfigureAwait(false);
            if (host.Holders.Living(stay.Member).Length == 0)
            {
                return;
            }
        }
        while (host.FeatureLevel < FeatureLevels.Summaries);

        GroupSummarize last = new() { Group = stay.Group, Member = stay.Member.Value, Summary = summary, IsFinal = true };
        await host.SubmitAsync(new Command { GroupSummarize = last }, stop).ConfigureAwait(false);
    }

    /// <summary>A client has chosen the path, so nothing is taken from a file that lacks the member's stamp.</summary>
    public static string Read(string path, byte[] stamp)
    {
        try
        {
            using FileStream file = BoundedFile.Open(path, s_limit);
            byte[] bytes = new byte[LockSummary.Bytes + stamp.Length];
            if (file.Length != bytes.Length)
            {
                return LockSummary.Anything;
            }

            file.ReadExactly(bytes);
            return bytes.AsSpan(LockSummary.Bytes).SequenceEqual(stamp)
                ? LockSummary.Encode(bytes.AsSpan(0, LockSummary.Bytes))
                : LockSummary.Anything;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return LockSummary.Anything;
        }
    }
}
