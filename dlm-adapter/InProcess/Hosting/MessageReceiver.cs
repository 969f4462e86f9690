using System.Runtime.InteropServices;
using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>The other members' messages. What has arrived together is taken under the gate at once, in its order.</summary>
internal sealed partial class MessageReceiver(LockSpaceHost host, bool sharesLoop, ILogger logger)
    : IMemberPortReceiver, IInboxReader
{
    // Users wait for the gate too.
    private const int MostAtOnce = 64;

    // Beyond this the newest are dropped, as by a link's own queue: their senders repeat them.
    private const int MaxQueuedBytes = 64 * 1024 * 1024;
    private const int OverheadBytes = 128;
    private const int LateAfterMs = 1000;

    // Read by this thread and not taken yet; all for one host, which is told of its end before another gets anything.
    [ThreadStatic]
    private static List<ArrivedMessage>? t_arrived;

    private readonly EarlyMessages _early = new();
    private readonly LogBudget _drops = new(TimeProvider.System);
    private long _queuedBytes;
    private long _behindUntilMs;
    private int _uncountedDrops;

    /// <summary>What is queued meanwhile is sent when no more messages have arrived.</summary>
    public bool IsReceiving { get; private set; }

    /// <summary>Whether answers may be waiting in this member's own queue, so that a peer's silence says nothing.</summary>
    public bool IsBehind => Environment.TickCount64 < Volatile.Read(ref _behindUntilMs);

    MemberId IInboxReader.Id => host.Id;

    Lock IInboxReader.Gate => host.Gate;

    void IInboxReader.Take(ReadOnlySpan<ArrivedMessage> messages) => TakeBatch(messages, flushes: true);

    void IMemberPortReceiver.Received(ClaimedSender from, ReadOnlyMemory<byte> message)
    {
        LockMessage decoded;
        try
        {
            decoded = LockMessageCodec.Decode(message.Span);
        }
        catch (LockMessageFormatException e)
        {
            Interlocked.Increment(ref _uncountedDrops);
            if (_drops.TryTake(out string skipped))
            {
                LogBadMessage(e, host.Name, from.Member.Value, skipped);
            }

            return;
        }

        List<ArrivedMessage> arrived = t_arrived ??= new(MostAtOnce);
        arrived.Add(new ArrivedMessage(from, decoded, message.Length));
        if (arrived.Count == MostAtOnce || decoded.Body is LockMessageBody.Mastered or LockMessageBody.Holding)
        {
            TakeArrived(flushes: false);
        }
    }

    void IMemberPortReceiver.CaughtUp() => TakeArrived(flushes: true);

    void IMemberPortReceiver.Reconnected(MemberId member)
    {
        if (sharesLoop && !host.Gate.IsHeldByCurrentThread)
        {
            host.GateQueue.Post(Reset); // The link waits for this call, and carries other lock spaces too.
            return;
        }

        lock (host.Gate)
        {
            Reset();
        }

        void Reset() => host.Step((host.Core, member), static (s, now) => s.Core.PeerReset(s.member, now));
    }

    void IMemberPortReceiver.MembersChanged() => Take(_early.TakeAll());

    // It concerns one resource. The other kinds may take as long as a tree or the whole lock space is large.
    private static bool IsShort(ArrivedMessage arrived) => arrived.Message.Body
        is null or LockMessageBody.Request or LockMessageBody.Completed or LockMessageBody.Unlock
        or LockMessageBody.Lookup or LockMessageBody.MasterIs or LockMessageBody.Forget or LockMessageBody.NotMaster
        or LockMessageBody.Convert or LockMessageBody.Cancel or LockMessageBody.Blocking or LockMessageBody.Introduction
        or LockMessageBody.Survey or LockMessageBody.Surveyed or LockMessageBody.AskWriter or LockMessageBody.WriterAnswered
        or LockMessageBody.AskUse or LockMessageBody.UseAnswered or LockMessageBody.AskName or LockMessageBody.NameAnswered;

    private void TakeArrived(bool flushes)
    {
        List<ArrivedMessage> arrived = t_arrived ??= new(MostAtOnce);
        if (!TryTakeNow(arrived, flushes))
        {
            Queue([.. arrived]);
        }

        arrived.Clear();
    }

    private bool TryTakeNow(List<ArrivedMessage> arrived, bool flushes)
    {
        if (!sharesLoop)
        {
            host.Gate.Enter();
        }
        else if (Volatile.Read(ref _queuedBytes) > 0 || !arrived.TrueForAll(IsShort) || !host.GateQueue.TryEnter())
        {
            return false;
        }

        try
        {
            if (sharesLoop && host.Core.State == LockSpaceState.Recovering)
            {
                return false; // Any message may be the one that the next phase waits for.
            }

            TakeBatch(CollectionsMarshal.AsSpan(arrived), flushes);
            return true;
        }
        finally
        {
            host.Gate.Exit();
        }
    }

    private void Queue(ArrivedMessage[] messages)
    {
        if (Volatile.Read(ref _queuedBytes) > MaxQueuedBytes)
        {
            Interlocked.Add(ref _uncountedDrops, messages.Length);
            NoteBehind();
            return;
        }

        long bytes = OverheadBytes + messages.Sum(static message => (long)message.Bytes + OverheadBytes);
        Interlocked.Add(ref _queuedBytes, bytes);
        long lateAtMs = Environment.TickCount64 + LateAfterMs;
        host.GateQueue.Post(() =>
        {
            if (Environment.TickCount64 > lateAtMs)
            {
                NoteBehind();
            }

            Interlocked.Add(ref _queuedBytes, -bytes); // From here on the gate keeps later messages behind these.
            TakeBatch(messages, flushes: true);
        });
    }

    private void NoteBehind() => Volatile.Write(ref _behindUntilMs, Environment.TickCount64 + LateAfterMs);

    private void TakeBatch(ReadOnlySpan<ArrivedMessage> messages, bool flushes)
    {
        if (_uncountedDrops > 0)
        {
            host.Users.Counters.MessagesRefused += Interlocked.Exchange(ref _uncountedDrops, 0);
        }

        IsReceiving = true;
        Take(messages);
        IsReceiving = false;
        if (flushes)
        {
            host.Port.Flush(now: true);
        }
    }

    // Under the gate, like a start: no message is checked against one generation's members and taken in another's.
    private void Take(ReadOnlySpan<ArrivedMessage> messages)
    {
        while (!messages.IsEmpty && !host.IsEnded)
        {
            ref readonly ArrivedMessage first = ref messages[0];
            ReadOnlySpan<ArrivedMessage> run = messages[..1];
            if (host.Port.Check(first.Sender) is not SenderCheck.Matches and var check)
            {
                SetAside(first, check);
            }
            else
            {
                run = RunAtStartOf(messages);
                foreach (ref readonly ArrivedMessage arrived in run)
                {
                    if (arrived.Message.Body is LockMessageBody.Request request)
                    {
                        host.Observer?.OnRequest(request.Resource);
                    }
                }

                host.Step(new Run(host, run), static (run, now) => run.Receive(now));
            }

            messages = messages[run.Length..];
        }
    }

    // One sender's everyday messages share a step. All had arrived before it read the clock and the lease, so it is as if they
    // were all served at that moment. While the group is stopped or recovers, each message may need its own testimony saved.
    private ReadOnlySpan<ArrivedMessage> RunAtStartOf(ReadOnlySpan<ArrivedMessage> messages)
    {
        int count = 0;
        while (count < Math.Min(messages.Length, MostAtOnce)
            && host.Core.State == LockSpaceState.Granting
            && messages[count].Sender == messages[0].Sender
            && messages[count].Message.Body is LockMessageBody.Request or LockMessageBody.Completed or LockMessageBody.Unlock
                or LockMessageBody.Lookup or LockMessageBody.MasterIs or LockMessageBody.Forget)
        {
            count++;
        }

        return messages[..Math.Max(count, 1)];
    }

    private void SetAside(in ArrivedMessage arrived, SenderCheck check)
    {
        host.Users.Counters.MessagesRefused += check == SenderCheck.TooEarly ? _early.Keep(arrived) : 1;
        if (check == SenderCheck.Mismatch && _drops.TryTake(out string skipped))
        {
            ClaimedSender sender = arrived.Sender;
            LogWrongSender(host.Name, sender.Member.Value, sender.Key is null ? "plain" : "TLS", sender.Node, skipped);
        }
    }

    [LoggerMessage(
        EventId = 4104,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}: dropped a message in the name of member {From} from a {Protocol} connection "
            + "of node {Node} that is not proven to be that member's{Skipped}")]
    private partial void LogWrongSender(string space, ulong from, string protocol, uint node, string skipped);

    [LoggerMessage(
        EventId = 4118,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}: dropped an unreadable message from member {From}{Skipped}")]
    private partial void LogBadMessage(Exception exception, string space, ulong from, string skipped);

    private readonly ref struct Run(LockSpaceHost host, ReadOnlySpan<ArrivedMessage> messages)
    {
        private readonly ReadOnlySpan<ArrivedMessage> _messages = messages;

        public void Receive(MonotonicTime now)
        {
            for (int index = 0; index < _messages.Length && !host.IsEnded; index++)
            {
                host.Core.Receive(_messages[index].Sender.Member, _messages[index].Message, now);
                if (index + 1 < _messages.Length && host.Core.Effects.HasReports)
                {
                    host.Users.Reports.Deliver();
                }
            }
        }
    }
}
