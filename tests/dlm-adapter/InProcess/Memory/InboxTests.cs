using System.Collections.Concurrent;
using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.InProcess.Tests;

public sealed class InboxTests
{
    private readonly InMemoryLink _link = new();
    private readonly Reader _reader = new();
    private readonly Inbox _inbox;

    public InboxTests() => _inbox = Open(1);

    [Fact]
    public async Task Messages_of_each_sender_arrive_once_and_in_order_whichever_thread_delivers()
    {
        const int Each = 10_000;
        _inbox.Start(_reader);
        await Task.WhenAll(new uint[] { 2, 3, 4 }.Select(sender => Task.Run(() =>
        {
            Inbox own = Open(sender);
            for (ulong sequence = 1; sequence <= Each; sequence++)
            {
                using Courier.Round round = sequence % 3 == 0 ? default : Courier.Begin();
                Send(own, sequence);
            }
        })));

        await Eventually.Holds(() => _reader.Taken.Count == 3 * Each, "all messages");
        Assert.All(_reader.Taken.GroupBy(taken => taken.From), sent => Assert.Equal(Count(Each), sent.Select(m => m.Sequence)));
    }

    [Fact]
    public async Task What_comes_before_the_start_waits_up_to_a_limit()
    {
        Inbox sender = Open(2);
        foreach (ulong sequence in Count(Inbox.MaxQueued + 10))
        {
            Send(sender, sequence);
        }

        _inbox.Start(_reader);
        await Eventually.Holds(() => _reader.Taken.Count >= Inbox.MaxQueued, "the messages that were kept");
        Send(sender, ulong.MaxValue);
        await Eventually.Holds(() => _reader.Taken.Any(taken => taken.Sequence == ulong.MaxValue), "the message behind them");
        Assert.Equal(Count(Inbox.MaxQueued).Append(ulong.MaxValue), _reader.Taken.Select(taken => taken.Sequence));
    }

    [Fact]
    public async Task Messages_for_a_former_member_and_from_a_closed_inbox_are_dropped()
    {
        _inbox.Start(_reader);
        (Inbox sender, Inbox closed) = (Open(2), Open(3));
        closed.Close();
        Send(sender, 1, to: 99);
        Send(closed, 2);
        Send(sender, 3);
        await Eventually.Holds(() => !_reader.Taken.IsEmpty, "a message");
        Assert.Equal((2UL, 3UL), Assert.Single(_reader.Taken));
    }

    [Fact]
    public async Task A_sender_is_not_held_up_by_a_receiver_that_is_stuck()
    {
        Inbox sender = Open(2);
        _inbox.Start(_reader);
        Send(sender, 1);
        await Eventually.Holds(() => _reader.Taken.Count == 1, "the first message");
        Thread sending = new(() =>
        {
            using Courier.Round round = Courier.Begin();
            Send(sender, 2);
        });
        lock (_reader.Gate)
        {
            sending.Start();
            Assert.True(sending.Join(Eventually.Deadline));
            Assert.Single(_reader.Taken);
        }

        await Eventually.Holds(() => _reader.Taken.Count == 2, "the second message");
    }

    [Fact]
    public void An_address_is_free_again_when_its_inbox_is_closed()
    {
        Assert.Contains("Advertise", Assert.Throws<ArgumentException>(() => Open(1)).Message, StringComparison.Ordinal);
        _inbox.Close();
        Inbox next = Open(1);
        _inbox.Close();
        Assert.Same(next, _link.Find(next.Address));
    }

    private static IEnumerable<ulong> Count(int last) => Enumerable.Range(1, last).Select(number => (ulong)number);

    private Inbox Open(uint node) => _link.Open(new LinkAddress(new NodeId(node), "here"));

    private void Send(Inbox from, ulong sequence, ulong to = 1) => from.Send(
        new MemberId(from.Address.Node.Value), _inbox, new OutgoingMessage(new MemberId(to), new(default, sequence, 0, null)));

    private sealed class Reader : IInboxReader
    {
        public MemberId Id => new(1);

        public Lock Gate { get; } = new();

        public ConcurrentQueue<(ulong From, ulong Sequence)> Taken { get; } = new();

        public void Take(ReadOnlySpan<ArrivedMessage> messages)
        {
            foreach (ArrivedMessage arrived in messages)
            {
                Taken.Enqueue((arrived.Sender.Member.Value, arrived.Message.Sequence));
            }
        }
    }
}
