using System.Threading.Channels;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Passes the later connections of a resumable session from the tasks that accepted them to the session's own.</summary>
internal sealed class SessionLinks(Session session, TimeSpan window)
{
    private readonly Channel<Offer> _offers = Channel.CreateUnbounded<Offer>();
    private Offer? _current;
    private long? _resumeByMs;

    /// <summary>Ends when the session has no more use for the link.</summary>
    public Task OfferAsync(IClientLink link)
    {
        // The client may see the break first. Before the offer, so that this can't hit the new link.
        session.StopReceiving();
        Offer offer = new(link, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        return _offers.Writer.TryWrite(offer) ? offer.Done.Task : Task.CompletedTask;
    }

    /// <summary>A replay has succeeded, so the next break gets a whole window.</summary>
    public void NoteResumed() => _resumeByMs = null;

    /// <summary>The next link. Null: the window has passed, or the session or its process has ended.</summary>
    public async Task<IClientLink?> NextAsync(CancellationToken stop)
    {
        ReleaseCurrent();
        long leftMs = (_resumeByMs ??= Environment.TickCount64 + (long)window.TotalMilliseconds) - Environment.TickCount64;
        if (leftMs <= 0 && !session.IsInDoubt)
        {
            return null;
        }

        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);

        // A paused client has not seen the restart yet, and its own window starts when it does.
        over.CancelAfter(session.IsInDoubt ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(leftMs));
        await Task.WhenAny(
            _offers.Reader.WaitToReadAsync(over.Token).AsTask(),
            session.Ending,
            session.ClientReleased.Task,
            session.Process.WaitForEndAsync(over.Token)).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        return !session.IsEnded && !session.ClientReleased.Task.IsCompleted && _offers.Reader.TryRead(out _current)
            ? _current.Link
            : null;
    }

    /// <summary>Turns away the links that wait, and all that come.</summary>
    public void Close()
    {
        _offers.Writer.TryComplete();
        while (_offers.Reader.TryRead(out Offer? late))
        {
            late.Done.TrySetResult();
        }
    }

    /// <summary>The session is done with the link that <see cref="NextAsync"/> returned last.</summary>
    public void ReleaseCurrent() => _current?.Done.TrySetResult();

    private sealed record Offer(IClientLink Link, TaskCompletionSource Done);
}
