using Cluster.DotNext;

namespace Cluster.Consensus.Tests.Engines;

/// <summary>Node 1 on DotNext, whose peers, disk and boot-time clock are the test's. DotNext's own timers still run.</summary>
internal sealed class ScriptedPeers : IAsyncDisposable
{
    public static readonly NodeId Self = new(1);

    private long _nanoseconds = 1_000_000_000;
    private ulong _ticket;

    public ScriptedPeers(int voters, DotNextMutations mutations, TimeSpan electionTimeout, RecoveredLog? recovered = null)
    {
        RaftOptions options = new()
        {
            Self = Self,
            Voters = Ids(voters),
            HeartbeatInterval = TimeSpan.FromMilliseconds(20),
            ElectionTimeoutMin = electionTimeout,
            ElectionTimeoutMax = electionTimeout * 1.5,
            Seed = 1,
        };
        Log = new DotNextLog(options, recovered ?? RecoveredLog.Empty, () => Now, () => { }, mutations);
        Step();
    }

    public DotNextLog Log { get; }

    public MonotonicTime Now => new(Volatile.Read(ref _nanoseconds));

    public bool IsDiskStalled { get; set; }

    /// <summary>Everything that the node has sent.</summary>
    public List<RaftMessage> Sent { get; } = [];

    /// <summary>What a peer answers to a message; null for nothing.</summary>
    public Func<RaftMessage, RaftMessage?> Peers { get; set; } = _ => null;

    public static NodeId[] Ids(int count) => [.. Enumerable.Range(1, count).Select(id => new NodeId((uint)id))];

    /// <summary>The answer of a peer that grants every vote and has every entry on disk at once.</summary>
    public static RaftMessage? Agree(RaftMessage message) => message.Kind switch
    {
        RaftMessageKind.PreVoteRequest => RaftMessage.PreVoteResponse(message.To, Self, message.Term, granted: true),
        RaftMessageKind.VoteRequest => RaftMessage.VoteResponse(message.To, Self, message.Term, granted: true),
        RaftMessageKind.Heartbeat =>
            RaftMessage.HeartbeatResponse(message.To, Self, message.Term, message.SentAt, default, default),
        RaftMessageKind.AppendRequest =>
            RaftMessage.AppendResponse(message.To, Self, message.Term, message.Index + (ulong)message.Entries.Count) with
            {
                Session = message.Session,
            },
        _ => null,
    };

    public void Pass(TimeSpan time) => Interlocked.Add(ref _nanoseconds, time.Ticks * 100);

    public void Receive(in RaftMessage message)
    {
        Log.Receive(message, Now);
        Step();
    }

    public void Step()
    {
        Log.Tick(Now);
        Log.Flush(Now);
        _ticket = Log.Effects.Writes is [.., LogWrite last] ? last.Ticket : _ticket;
        Log.Effects.Writes.Clear();
        if (!IsDiskStalled)
        {
            Log.Persisted(_ticket, Now);
        }

        RaftMessage[] messages = [.. Log.Effects.Messages];
        Log.Effects.Messages.Clear();
        Sent.AddRange(messages);
        foreach (RaftMessage answer in messages.Select(Peers).OfType<RaftMessage>())
        {
            Log.Receive(answer, Now);
        }
    }

    public Task UntilAsync(string what, Func<bool> holds) => Eventually.Holds(
        () =>
        {
            Step();
            return holds();
        },
        what,
        () => $"{Log.Status}");

    /// <summary>Waits for the first message that fits.</summary>
    public async Task<RaftMessage> SentAsync(Predicate<RaftMessage> fits)
    {
        await UntilAsync("a message", () => Sent.Exists(fits));
        return Sent.Find(fits);
    }

    /// <summary>Returns when DotNext has decided every request so far: they are handled in order.</summary>
    public async Task SettleAsync()
    {
        Sent.RemoveAll(IsMarker);
        Receive(RaftMessage.AppendRequest(new NodeId(99), Self, Term.Zero, default, default, default, []));
        await SentAsync(IsMarker);

        static bool IsMarker(RaftMessage message) => message.To.Value == 99;
    }

    public ValueTask DisposeAsync() => Log.DisposeAsync();
}
