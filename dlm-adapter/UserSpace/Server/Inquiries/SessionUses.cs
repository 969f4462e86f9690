using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Asks a client about its locks that are in the way of tries. The answer follows all releases that the client has sent. The
/// question has the form of a glimpse at no lock, which clients of release 0.7.0 answer too.
/// </summary>
internal sealed class SessionUses(Session session)
{
    // The questions to a stopped client must not fill its queue, which would end its session.
    private const int MaxOpen = 1024;

    private readonly Queue<(ulong Number, MonotonicTime AskedAt, UseQuestion Question)> _open = new();
    private IClientLink? _askedOn;

    /// <summary>Null if the client was asked, and its answer is passed on later. Under the gate.</summary>
    public LockUse? Ask(ulong number, ulong lockNumber, UseQuestion question)
    {
        if (_askedOn != session.Connection)
        {
            _askedOn = session.Connection;
            _open.Clear(); // They were lost with the former connection.
        }

        MonotonicTime now = session.Space.Now;
        bool isSilent = _open.Count > 0 && now - _open.Peek().AskedAt >= UseExchange.AnswerTimeout;
        if (_askedOn is null || session.IsEnded || isSilent || _open.Count >= MaxOpen)
        {
            return LockUse.Unknown;
        }

        _open.Enqueue((number, now, question));
        session.Send(new ServerMessage { AskValue = new AskValue { Question = number, Obstacle = lockNumber } });
        return null;
    }

    /// <summary>Takes any answer: one to a later question has followed the same releases.</summary>
    public void TakeAnswer(PresentValue answer)
    {
        lock (session.Space.Gate)
        {
            while (_open.Count > 0 && _open.Peek().Number <= answer.Question)
            {
                (ulong number, _, UseQuestion question) = _open.Dequeue();
                LockUse use = answer.IsUnused && number == answer.Question ? LockUse.Unused : LockUse.InUse;
                session.Space.Step(
                    (session.Space.Core, question, use), static (s, now) => s.Core.AnswerUse(s.question, s.use, now));
            }
        }
    }
}
