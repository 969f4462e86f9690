using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// One session's messages that change no lock: glimpses in both directions, renewals of cached locks, and progress.
/// </summary>
/// <param name="session">The session.</param>
/// <param name="hello">What its client understands.</param>
internal sealed class SessionInquiries(Session session, Hello hello)
{
    /// <summary>How many glimpses and renewals a session may have open, and how many questions it may leave unanswered.</summary>
    public const int MaxOpen = 256;

    private static readonly TimeSpan ReserveTimeout = TimeSpan.FromSeconds(1);

    // A lease is withdrawn by the end of the session, of which a client hears nothing while lockd is stopped.
    private static readonly TimeSpan MaxLeaseReported = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ulong, Action<WriterAnswer>> _questions = []; // under the space's gate
    private readonly SessionUses _uses = new(session);
    private MonotonicTime _lastAskedAt;
    private ulong _lastQuestion = session.Space.Id.Value << 32; // A resumed client may still answer a former member.
    private int _open;

    /// <summary>A restored session learns it when its client comes back.</summary>
    public Hello Hello { get; set; } = hello;

    public bool TakesPressure => Hello.TakesPressure;

    private LockSpaceHost Space => session.Space;

    /// <summary>Called on the reading loop; never waits.</summary>
    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public void Handle(ClientMessage message)
    {
        if (message.TakeGlimpse is { } glimpse)
        {
            _ = GlimpseAsync(glimpse);
        }
        else if (message.RenewCached is { } renewal)
        {
            _ = renewal.Tokens <= MasterReport.MaxTokens
                ? RenewAsync(renewal)
                : throw new InvalidDataException(
                    $"{renewal.Tokens} tokens were requested; the limit is {MasterReport.MaxTokens}");
        }
        else if (message.PresentValue is { } value)
        {
            TakeAnswer(value.Question, value.ToAnswer(Space.ValueBlockSize));
            _uses.TakeAnswer(value);
        }
        else if (session.Find(message.ReportProgress.Lock) is { } held)
        {
            session.Notices?.OnProgress(held);
        }
    }

    /// <summary>Asks the client for the value of a lock. Under the gate.</summary>
    public void Ask(ulong lockNumber, Action<WriterAnswer> reply)
    {
        if (Space.Now - _lastAskedAt > LockGlimpse.MaxTimeout)
        {
            _questions.Clear(); // Their glimpses have ended.
        }

        // The questions to a stopped client must not fill its queue, which would end its session.
        WriterOutcome outcome = session.IsEnded ? WriterOutcome.Failed
            : !Hello.AnswersGlimpses ? WriterOutcome.TooOld
            : _questions.Count >= MaxOpen ? WriterOutcome.Silent
            : WriterOutcome.Open;
        if (outcome != WriterOutcome.Open)
        {
            reply(new WriterAnswer(outcome));
            return;
        }

        _lastAskedAt = Space.Now;
        _questions.Add(++_lastQuestion, reply);
        session.Send(new ServerMessage { AskValue = new AskValue { Question = _lastQuestion, Lock = lockNumber } });
    }

    /// <inheritdoc cref="SessionUses.Ask"/>
    public LockUse? AskUse(ulong lockNumber, UseQuestion question) =>
        Hello.AnswersGlimpses ? _uses.Ask(++_lastQuestion, lockNumber, question) : LockUse.Unknown;

    private void TakeAnswer(ulong question, WriterAnswer answer)
    {
        lock (Space.Gate)
        {
            if (_questions.Remove(question, out Action<WriterAnswer>? reply))
            {
                reply(answer);
            }
        }
    }

    private async Task GlimpseAsync(TakeGlimpse request)
    {
        Glimpsed answer;
        try
        {
            if (Interlocked.Increment(ref _open) > MaxOpen)
            {
                throw new LockRefusedException($"a session may have {MaxOpen} glimpses open; wait for some of them");
            }

            ResourceName resource = ResourceName.Create(request.Resource);
            TimeSpan timeout =
                LockGlimpse.CheckTimeout(request.TimeoutMs == 0 ? null : TimeSpan.FromMilliseconds(request.TimeoutMs));
            LockGlimpse glimpse =
                await GlimpseLock.GlimpseAsync(Space, resource, timeout, CancellationToken.None).ConfigureAwait(false);
            answer = glimpse.ToWire(request.Request);
        }
        catch (Exception e) when (e is LockException or NotSupportedException or ArgumentException)
        {
            GlimpseFailure failure = e switch
            {
                LockTimeoutException => GlimpseFailure.TimedOut,
                NotSupportedException => GlimpseFailure.Unsupported,
                ArgumentException => GlimpseFailure.Invalid,
                _ => GlimpseFailure.Refused,
            };
            answer = new Glimpsed { Request = request.Request, Failure = failure, Text = LockdProtocol.Cut(e.Message) };
        }

        Finish(new ServerMessage { Glimpsed = answer });
    }

    private async Task RenewAsync(RenewCached request)
    {
        CacheRenewed answer = new() { Request = request.Request };
        if (Interlocked.Increment(ref _open) <= MaxOpen && session.Find(request.Lock) is { } held)
        {
            answer.FirstToken =
                (await Space.Inquiries.ReserveTokensAsync(held, (int)request.Tokens, ReserveTimeout).ConfigureAwait(false)).Value;
        }

        answer.LeaseLeftMs = (uint)Math.Min(Space.LeaseLeft.TotalMilliseconds, MaxLeaseReported.TotalMilliseconds);
        Finish(new ServerMessage { CacheRenewed = answer });
    }

    // Ended answers all open requests.
    private void Finish(ServerMessage answer)
    {
        Interlocked.Decrement(ref _open);
        lock (Space.Gate)
        {
            if (!session.IsEnded && !Space.Loss.IsLost)
            {
                session.Send(answer);
            }
        }
    }
}
