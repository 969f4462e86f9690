using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Links;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests.Links;

/// <summary>Nodes of different foundings of a cluster have nothing to say to each other (decision 10).</summary>
public sealed class LinkHistoryTests
{
    private static readonly LinkHistory s_first = new(Founding.First.Value);
    private static readonly LinkHistory s_second = new(Founding.Of(1, 5).Value);
    private static readonly LinkHistory s_other = new(Founding.Of(1, 6).Value);

    // Made from a backup, and waits for the other founders.
    private static readonly LinkHistory s_waiting = new(s_second.Value | LinkHistory.None.Value);

    [Fact]
    public void Only_who_has_an_empty_log_is_let_in_wherever_the_cluster_has_begun()
    {
        Assert.Null(s_waiting.RefusalOf(s_waiting, 2));
        foreach (LinkHistory each in new[] { s_first, s_second, LinkHistory.None })
        {
            Assert.Null(each.RefusalOf(each, 2));
            Assert.Null(each.RefusalOf(LinkHistory.None, 2));
            Assert.Null(LinkHistory.None.RefusalOf(each, 2));
        }

        Assert.Null(s_second.RefusalOf(s_waiting, 2));
        Assert.Contains("empty data folder", s_second.RefusalOf(s_first, 2), StringComparison.Ordinal);
        Assert.Contains("recovered or restored without that data", s_first.RefusalOf(s_second, 2), StringComparison.Ordinal);
        Assert.Contains("restored separately", s_second.RefusalOf(s_other, 2), StringComparison.Ordinal);
    }

    [Fact]
    public void Restored_founders_and_empty_ones_do_not_begin_a_cluster_together()
    {
        Assert.Contains("restore node 2 too", s_waiting.RefusalOf(LinkHistory.None, 2), StringComparison.Ordinal);
        Assert.Contains("restore this one too", LinkHistory.None.RefusalOf(s_waiting, 2), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_later_founding_that_has_begun_overtakes_and_only_who_has_something_to_lose()
    {
        Assert.True(s_first.IsOvertakenBy(s_second));
        Assert.False(s_first.IsOvertakenBy(s_waiting));
        Assert.False(s_second.IsOvertakenBy(s_first));
        Assert.False(s_second.IsOvertakenBy(s_other));
        Assert.False(LinkHistory.None.IsOvertakenBy(s_second));
    }

    [Fact]
    public async Task Both_ends_refuse_each_other_and_the_older_one_is_told()
    {
        using var root = new TemporaryFolder();
        NodePeer[] peers = [.. Enumerable.Range(1, 2).Select(number => new NodePeer(new NodeId((uint)number), $"n{number}", "127.0.0.1", FreePorts.Take()))];
        await using var old = new LinkEnd(root.Path, peers[0], [peers[1]]);
        await using var later = new LinkEnd(root.Path, peers[1], [peers[0]]);
        string? told = null;
        old.Links.Overtaken = (later, why) => Volatile.Write(ref told, $"{later}: {why}");
        later.Links.Overtaken = (_, why) => throw new InvalidOperationException(why);
        old.Links.History = s_first;
        later.Links.History = s_second;
        await Eventually.Holds(
            () =>
            {
                old.Ping(2);
                later.Ping(1);
                return Volatile.Read(ref told) is not null && old.StatusOf(2).LastError?.Contains("recovered or restored", StringComparison.Ordinal) == true;
            },
            "the refusals",
            () => $"told: {Volatile.Read(ref told)}; status: {old.StatusOf(2)}; {later.StatusOf(1)}\n{string.Join('\n', old.Log.Lines.Concat(later.Log.Lines))}");
        Assert.StartsWith("recovery number 1: ", told, StringComparison.Ordinal);
        Assert.Contains("Move this data folder away", told, StringComparison.Ordinal);
        Assert.Equal((0, 0), (later.ReceivedFrom(1), old.ReceivedFrom(2)));

        // Who begins anew with an empty log is let in.
        old.Links.History = LinkHistory.None;
        await old.ReachesAsync(later, "a message of the one that has nothing any more");
    }
}
