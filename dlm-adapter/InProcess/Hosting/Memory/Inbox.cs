using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Cluster.Threading;

namespace Cluster.Locks.Hosting;

/// <summary>
/// One member's end of an <see cref="InMemoryLink"/>. Senders post under their own gates, so posting only queues. The thread that
/// finds the inbox unclaimed claims it, and has it delivered later, when it holds no gate (<see cref="Courier"/>). There is one
/// claim at a time, which keeps the order.
/// </summary>
/// <remarks>
/// Sender and receiver share a message. Neither may change it or what it refers to: the sender keeps it for retransmission.
/// </remarks>
internal sealed class Inbox(InMemoryLink link, LinkAddress address) : IThreadPoolWorkItem
{
    /// <summary>Beyond this the newest are dropped, as on a TCP link: their senders repeat them.</summary>
    public const int MaxQueued = 65_536;

    // Users wait for the reader's gate too.
    private const int MaxBatch = 64;

    // Far longer than an ordinary step. A gate that is held for longer is left to the pool.
    private const int GateTimeoutMs = 1;

    private readonly Lock _gate = new();
    private readonly Queue<(MemberId To, ArrivedMessage Message)> _queued = new();
    private readonly ArrivedMessage[] _batch = new ArrivedMessage[MaxBatch];
    private IInboxReader? _reader;

    // From the beginning: what comes before Start waits for it.
    private bool _isClaimed = true;
    private volatile bool _isClosed;

    public LinkAddress Address { get; } = address;

    /// <summary>The inbox of a member, if that is on the same link.</summary>
    public Inbox? Find(GroupMember member) => link.Find(new LinkAddress(member.Node, member.Endpoint));

    /// <summary>Begins to deliver. Called once.</summary>
    public void Start(IInboxReader reader)
    {
        _reader = reader;
        LeaveToPool();
    }

    /// <summary>Sends a message of this inbox's member. Never waits, and never runs the receiver.</summary>
    public void Send(MemberId from, Inbox receiver, in OutgoingMessage message)
    {
        if (!_isClosed)
        {
            ClaimedSender sender = new(from, Address.Node.Value, Key: null) { IsInMemory = true };
            receiver.Post(message.To, new ArrivedMessage(sender, message.Message, Bytes: 0));
        }
    }

    /// <summary>Nothing is sent or received from here on, and what waits is dropped.</summary>
    public void Close()
    {
        link.Remove(this);
        lock (_gate)
        {
            _isClosed = true;
            _queued.Clear();
        }
    }

    /// <summary>Passes the claim on to the thread pool.</summary>
    public void LeaveToPool() => Lanes.Library.Queue(this);

    /// <summary>Delivers one batch, unless the reader is busy. For the thread that has the claim and holds no gate.</summary>
    public void TryDeliver()
    {
        if (_reader!.Gate.TryEnter(GateTimeoutMs))
        {
            DeliverAndExit();
        }
        else
        {
            LeaveToPool();
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        Completions.Keep();
        using (Courier.Begin())
        {
            _reader!.Gate.Enter();
            DeliverAndExit();
        }

        Completions.Take()?.TellUser();
    }

    private void Post(MemberId to, in ArrivedMessage message)
    {
        lock (_gate)
        {
            if (_isClosed || _queued.Count == MaxQueued)
            {
                return;
            }

            _queued.Enqueue((to, message));
            if (_isClaimed)
            {
                return;
            }

            _isClaimed = true;
        }

        Courier.Accept(this);
    }

    private void DeliverAndExit()
    {
        IInboxReader reader = _reader!;
        try
        {
            Span<ArrivedMessage> batch = _batch.AsSpan(0, FillBatch(reader.Id));
            reader.Take(batch);
            batch.Clear();
        }
        finally
        {
            reader.Gate.Exit();
        }

        lock (_gate)
        {
            if (_queued.Count == 0)
            {
                _isClaimed = false;
                return;
            }
        }

        Courier.Accept(this);
    }

    private int FillBatch(MemberId reader)
    {
        int count = 0;
        lock (_gate)
        {
            while (count < MaxBatch && _queued.TryDequeue(out (MemberId To, ArrivedMessage Message) next))
            {
                if (next.To == reader)
                {
                    _batch[count++] = next.Message;
                }
            }
        }

        return count;
    }
}
