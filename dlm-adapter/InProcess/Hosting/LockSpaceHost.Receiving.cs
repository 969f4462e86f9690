using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>The other members' messages. What has arrived together is taken under the gate at once, in its order.</content>
internal sealed partial class LockSpaceHost : IMemberPortReceiver
{
    // Users wait for the gate too.
    private const int MostAtOnce = 64;

    // Read by this thread and not taken yet; all for one host, which is told of its end before another gets anything.
    [ThreadStatic]
    private static List<(MemberId From, Mastering.LockMessage Message)>? t_arrived;

    void IMemberPortReceiver.Received(MemberId from, ReadOnlyMemory<byte> message)
    {
        Mastering.LockMessage decoded;
        try
        {
            decoded = LockMessageCodec.Decode(message.Span);
        }
        catch (LockMessageFormatException e)
        {
            lock (_gate)
            {
                _counters.MessagesRefused++;
            }

            LogBadMessage(e, Name, from);
            return;
        }

        List<(MemberId, Mastering.LockMessage)> arrived = t_arrived ??= new(MostAtOnce);
        arrived.Add((from, decoded));
        if (arrived.Count == MostAtOnce)
        {
            TakeArrived();
        }
    }

    void IMemberPortReceiver.CaughtUp()
    {
        lock (_gate)
        {
            TakeArrived();
            _port.Flush(now: true);
        }
    }

    void IMemberPortReceiver.Reconnected(MemberId member)
    {
        lock (_gate)
        {
            if (!_ended)
            {
                Step((Host: this, member), static (s, now) => s.Host._core.PeerReset(s.member, now));
            }
        }
    }

    private void TakeArrived()
    {
        if (t_arrived is not { Count: > 0 } arrived)
        {
            return;
        }

        lock (_gate)
        {
            _receiving = true;
            foreach ((MemberId from, Mastering.LockMessage message) in arrived)
            {
                if (_ended)
                {
                    break;
                }

                if (message.Body is Mastering.LockMessageBody.Request request)
                {
                    Observer?.OnRequest(request.Resource);
                }

                Step((Host: this, from, message), static (s, now) => s.Host._core.Receive(s.from, s.message, now));
            }

            _receiving = false;
        }

        arrived.Clear();
    }

    [LoggerMessage(
        EventId = 4118,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}: dropped a message of {From} that cannot be read")]
    private partial void LogBadMessage(Exception exception, string space, MemberId from);
}
