using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;
using Cluster.Fencing.Exec;
using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugIns;

/// <summary>
/// One life of the plug-ins' process. Whoever asks never waits for a pipe. When the process ends, by itself or because a plug-in does not obey, what it started is ended too, and only
/// then every open question is given up: nothing acts on afterwards.
/// </summary>
internal sealed class ProcessLife : IAsyncDisposable
{
    private const int MostUnread = 10_000;
    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_lastWords = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<long, Question> _questions = [];
    private readonly Channel<byte[]> _unread = Channel.CreateBounded<byte[]>(new BoundedChannelOptions(MostUnread) { SingleReader = true });
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Leftovers _leftovers = new();
    private readonly TimeSpan _grace;
    private readonly LateLog _log;
    private readonly Action _whenEnded;
    private readonly Process _process;
    private readonly StandardError _error;
    private readonly Task _listening;
    private volatile bool _isOver;
    private volatile bool _isClosing;
    private volatile string _how = "";
    private Question? _overdue;
    private long _lastNumber;

    /// <summary>Starts the process.</summary>
    /// <param name="options">How.</param>
    /// <param name="log">Takes what people should know.</param>
    /// <param name="whenEnded">Called when it has ended, before anybody else learns of it.</param>
    /// <exception cref="FenceConfigurationException">It can't be started.</exception>
    public ProcessLife(PlugInOptions options, LateLog log, Action whenEnded)
    {
        (_grace, _log, _whenEnded) = (options.Grace, log, whenEnded);
        _process = HostProgram.Start(options.Program, _leftovers.Mark);
        Id = _process.Id;
        _error = new StandardError(Secrets.Clean, log, options.Time);
        _listening = _error.ReadAsync(_process.StandardError.BaseStream);
        _ = Task.Run(WriteAsync);

        // A thread of its own: an answer must not wait for a pool that is busy waiting for it.
        new Thread(Read) { IsBackground = true, Name = "fencing plug-ins" }.Start();
    }

    /// <summary>The process's number.</summary>
    public int Id { get; }

    /// <summary>Whether it takes no more questions: it has ended, or is about to.</summary>
    public bool IsOver => _isOver;

    /// <summary>Ends when the process and all that it started have ended, and every question with them.</summary>
    public Task Ended => _ended.Task;

    /// <summary>How it ended and what it said last, for people.</summary>
    public string Epitaph => _error.Last is { Length: > 0 } last ? $"{_how}; its last output: {last}" : _how;

    /// <summary>What its agents are told of secrets.</summary>
    public SecretDesk Secrets { get; } = new();

    /// <summary>Asks, and waits until the plug-in has truly ended: past the limit or when cancelled it is told to end, and if it does not, its process is ended.</summary>
    /// <param name="word">The plug-in's word.</param>
    /// <param name="isAction">Whether it may switch something. A process that is busy with that is not ended for the sake of a mere question.</param>
    /// <param name="order">The question, given its number.</param>
    /// <param name="limit">How long the answer may take.</param>
    /// <param name="cancellation">Cancels it.</param>
    /// <exception cref="PlugInException">There is no answer.</exception>
    /// <exception cref="FenceConfigurationException">The plug-in answered with this.</exception>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public async Task<T> AskAsync<T>(string word, bool isAction, Func<long, HostOrder> order, TimeSpan limit, CancellationToken cancellation)
        where T : HostReply
    {
        cancellation.ThrowIfCancellationRequested();
        var question = new Question(word, isAction);
        var number = Interlocked.Increment(ref _lastNumber);
        var frame = FrameOf(word, order(number) with { Trace = Activity.Current?.Id, TraceState = Activity.Current?.TraceStateString });
        _questions[number] = question;
        if (_isOver)
        {
            _questions.TryRemove(number, out _);
            throw new PlugInException(FenceFailure.Device, "The fencing plug-in process has just exited, so nothing was done. Try again.");
        }

        Say(frame);
        Task answered = question.Answer;
        using (var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
        {
            // Whoever asks has a limit too and counts it more closely; this one is for those that forget.
            over.CancelAfter(limit + _grace);
            await answered.WaitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!answered.IsCompleted)
        {
            Say(Frame.Of(new CancelOrder(number), PlugInJson.Default.HostOrder));
            await InsistAsync(question).ConfigureAwait(false);
        }

        // A plug-in that broke down may have told its device before.
        var fault = isAction ? FenceFailure.PlugInFault : FenceFailure.Device;
        return await question.Answer.ConfigureAwait(false) switch
        {
            T reply => reply,
            MisconfiguredReply wrong => throw new FenceConfigurationException(wrong.Complaint),
            CancelledReply when cancellation.IsCancellationRequested => throw new OperationCanceledException(cancellation),
            CancelledReply => throw new PlugInException(FenceFailure.TimedOut, "The agent was cancelled past its deadline; the outcome is unknown."),
            BrokenReply broken => throw new PlugInException(
                fault, $"The agent '{word}' failed with an unexpected {broken.Exception}. Report it to its author."),
            _ => throw new PlugInException(fault, $"The agent '{word}' returned the wrong kind of answer. Report it to its author."),
        };
    }

    /// <summary>Has the process end in order, or by force if it does not.</summary>
    public async ValueTask DisposeAsync()
    {
        _isClosing = true;
        _unread.Writer.TryComplete();
        await Ended.WaitAsync(s_farewell).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Ended.IsCompleted)
        {
            _process.Kill();
            await Ended.WaitAsync(s_farewell).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (Ended.IsCompleted)
        {
            _process.Dispose();
        }
    }

    private async Task InsistAsync(Question question)
    {
        do
        {
            await ((Task)question.Answer).WaitAsync(_grace).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!question.Answer.IsCompleted && !question.IsAction && _questions.Values.Any(other => other.IsAction));

        if (!question.Answer.IsCompleted && Interlocked.CompareExchange(ref _overdue, question, null) is null)
        {
            _log.Tell(to => PlugInLog.Forced(to, question.Word, _grace.TotalSeconds));
            _isOver = true;
            _process.Kill();
        }
    }

    private static byte[] FrameOf(string word, HostOrder order)
    {
        try
        {
            return Frame.Of(order, PlugInJson.Default.HostOrder);
        }
        catch (Exception error) when (error is InvalidDataException or JsonException)
        {
            throw new PlugInException(FenceFailure.Device, $"The request can't be sent to the agent '{word}': the device's configuration is too long or incomplete.");
        }
    }

    private void Say(byte[] frame)
    {
        if (!_unread.Writer.TryWrite(frame) && !_isClosing && !_isOver)
        {
            // It has not read for so long that it never will.
            _isOver = true;
            _process.Kill();
        }
    }

    private async Task WriteAsync()
    {
        Stream input = _process.StandardInput.BaseStream;
        try
        {
            await foreach (var frame in _unread.Reader.ReadAllAsync().ConfigureAwait(false))
            {
                await input.WriteAsync(frame).ConfigureAwait(false);
            }

            input.Close();
        }
        catch (IOException)
        {
            // It has ended; its reader finds out.
        }
    }

    private void Read()
    {
        try
        {
            while (Frame.Read(_process.StandardOutput.BaseStream, PlugInJson.Default.HostReply) is { } reply)
            {
                if (reply is SecretReply wanted)
                {
                    _ = Task.Run(() => Say(Frame.Of(Secrets.Answer(wanted), PlugInJson.Default.HostOrder)));
                }
                else if (_questions.TryRemove(reply.Number, out var question))
                {
                    question.Take(reply);
                }
            }
        }
        catch (Exception error)
        {
            // Whatever strangers send: an exception that left this thread would end the daemon.
            _how = $"it violated the protocol ({error.GetType().Name})";
        }

        _isOver = true;
        _ = Task.Run(EndAsync);
    }

    private async Task EndAsync()
    {
        try
        {
            _process.Kill();
            await _process.WaitForExitAsync().ConfigureAwait(false);
            await _leftovers.KillAsync(Id).ConfigureAwait(false);
            await _listening.WaitAsync(s_lastWords).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_how.Length == 0)
            {
                _how = _overdue is { } overdue ? $"it was killed because '{overdue.Word}' did not return" : $"it exited with code {_process.ExitCode}";
            }
        }
        finally
        {
            GiveUpAll();
        }
    }

    private void GiveUpAll()
    {
        _whenEnded();
        var open = _questions.Values.ToArray();
        if (!_isClosing)
        {
            var atWork = string.Join(", ", open.Select(question => question.Word).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
            _log.Tell(to => PlugInLog.Ended(to, _how, atWork.Length > 0 ? atWork : "none"));
        }

        foreach (var question in open)
        {
            question.GiveUp(new PlugInException(FenceFailure.TimedOut, Why(question)));
        }

        _unread.Writer.TryComplete();
        _ended.SetResult();
    }

    private string Why(Question question) => ReferenceEquals(question, _overdue)
        ? $"The agent '{question.Word}' ran past its deadline and ignored the cancellation, so its process was killed; the outcome is unknown. Report it to its author."
        : $"The fencing plug-in process exited while '{question.Word}' was running ({_how}); the outcome is unknown. See the daemon's log.";
}
