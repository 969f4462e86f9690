using System.Runtime.InteropServices;
using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>The other members' messages. What has arrived together is taken under the gate at once, in its order.</summary>
internal sealed partial class MessageReceiver(LockSpaceHost host, ILogger logger) : IMemberPortReceiver, IInboxReader
{
    // Users wait for the gate too.
    private const int MostAtOnce = 64;

    // Read by this thread and not taken yet; all for one host, which is told of its end before another gets anything.
    [ThreadStatic]
    private static List<ArrivedMessage>? t_arrived;

    private readonly EarlyMessages _early = new();
    private readonly LogBudget _drops = new(TimeProvider.System);

    /// <summary>What is queued meanwhile is sent when no more messages have arrived.</summary>
    public bool IsReceiving { get; private set; }

    MemberId IInboxReader.Id => host.Id;

    Lock IInboxReader.Gate => host.Gate;

    void IInboxReader.Take(ReadOnlySpan<ArrivedMessage> messages)
    {
        IsReceiving = true;
        Take(messages);
        IsReceiving = false;
        host.Port.Flush(now: true);
    }

    void IMemberPortReceiver.Received(ClaimedSender from, ReadOnlyMemory<byte> message)
    {
        LockMessage decoded;
        try
        {
            decoded = LockMessageCodec.Decode(message.Span);
        }
        catch (LockMessageFormatException e)
        {
            lock (host.Gate)
            {
                host.Users.Counters.MessagesRefused++;
            }

            if (_drops.TryTake(out string skipped))
            {
                LogBadMessage(e, host.Name, from.Member.Value, skipped);
            }

            return;
        }

        List<ArrivedMessage> arrived = t_arrived ??= new(MostAtOnce);
        arrived.Add(new ArrivedMessage(from, decoded, message.Length));
        if (arrived.Count == MostAtOnce)
        {
            TakeArrived();
        }
    }

    void IMemberPortReceiver.CaughtUp()
    {
        lock (host.Gate)
        {
            TakeArrived();
            host.Port.Flush(now: true);
        }
    }

    void IMemberPortReceiver.Reconnected(MemberId member)
    {
        lock (host.Gate)
        {
            host.Step((host.Core, member), static (s, now) => s.Core.PeerReset(s.member, now));
        }
    }

    void IMemberPortReceiver.MembersChanged() => Take(_early.TakeAll());

    private void TakeArrived()
    {
        if (t_arrived is not { Count: > 0 } arrived)
        {
            return;
        }

        lock (host.Gate)
        {
            IsReceiving = true;
            Take(CollectionsMarshal.AsSpan(arrived));
            IsReceiving = false;
        }

        arrived.Clear();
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
