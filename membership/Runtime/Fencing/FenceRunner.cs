using System.Diagnostics;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Fencing;

/// <summary>Has committed fence attempts carried out, and reports each exactly once, whatever the driver does.</summary>
/// <param name="driver">Runs the agents.</param>
/// <param name="finished">Takes the outcome.</param>
/// <param name="logger">Tells people.</param>
internal sealed class FenceRunner(IFenceDriver driver, Action<FenceOrder, AttemptOutcome> finished, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>How long a driver may take to end after its deadline before it is given up.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(1);

    /// <summary>An agent gives up at the deadline and names the cause. Cancelling it in that same moment would lose the cause.</summary>
    private static readonly TimeSpan s_timeToExplain = TimeSpan.FromMilliseconds(600);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<RunKey, Run> _running = [];

    /// <summary>Takes the answers to a question.</summary>
    public Action<PowerQuestion, IReadOnlyList<DeviceAnswer>>? Answered { get; init; }

    /// <summary>Begins an attempt on the thread pool.</summary>
    public void Start(FenceOrder order) => Start(new RunKey(order.Operation, order.Attempt), over => RunAsync(order, over));

    /// <summary>Begins a question on the thread pool. The core cancels it when its deadline has passed.</summary>
    public void Ask(PowerQuestion question) => Start(new RunKey(default, 0, question.Id), over => AskAsync(question, over));

    public void CancelQuestion(ulong id) => Cancel(new RunKey(default, 0, id));

    private void Start(RunKey key, Func<CancellationToken, Task> run)
    {
        lock (_gate)
        {
            if (_stop.IsCancellationRequested)
            {
                return;
            }

            CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            Task task = Task.Run(() => run(over.Token));
            _running.Add(key, new Run(task, over));
            _ = task.ContinueWith(
                _ => Ended(key), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }
    }

    /// <summary>
    /// The ledger holds the end of this attempt already (a human's word came first, another executor took over): an agent that still works on it
    /// must not switch anything any more. Does nothing when none does.
    /// </summary>
    public void Cancel(OperationId operation, uint attempt) => Cancel(new RunKey(operation, attempt));

    private void Cancel(RunKey key)
    {
        lock (_gate)
        {
            if (_running.TryGetValue(key, out Run? run))
            {
                _ = run.Over.CancelAsync();
            }
        }
    }

    /// <summary>This node's life is over: nothing it was asked for is its to do any more.</summary>
    public void CancelAll()
    {
        lock (_gate)
        {
            foreach (Run run in _running.Values)
            {
                _ = run.Over.CancelAsync();
            }
        }
    }

    /// <summary>Cancels what runs; its outcome stays unknown to the cluster, which verifies it by another executor.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Task[] running;
        lock (_gate)
        {
            running = [.. _running.Values.Select(run => run.Task)];
        }

        await Task.WhenAll(running).ConfigureAwait(false);
        _stop.Dispose();
    }

    private void Ended(RunKey key)
    {
        lock (_gate)
        {
            if (_running.Remove(key, out Run? run))
            {
                run.Over.Dispose();
            }
        }
    }

    private async Task AskAsync(PowerQuestion question, CancellationToken over)
    {
        IReadOnlyList<DeviceAnswer> answers = [];
        try
        {
            answers = await driver.AskAsync(question, over).WaitAsync(over).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or RuntimeStoppedException)
        {
            // The answer is no longer wanted.
        }
        catch (Exception e)
        {
            RuntimeLog.QuestionFailed(logger, question.Level, question.Target, e.GetType().Name);
        }

        if (!over.IsCancellationRequested)
        {
            Answered?.Invoke(question, answers);
        }
    }

    private async Task RunAsync(FenceOrder order, CancellationToken over)
    {
        RuntimeLog.FenceBegins(
            logger, order.Operation.Value, order.Attempt, Words.Of(order.Action), order.Target, order.Level);
        long start = Stopwatch.GetTimestamp();
        AttemptOutcome outcome;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(over);
        deadline.CancelAfter(order.Deadline + s_timeToExplain);
        try
        {
            outcome = await driver.ExecuteAsync(order, deadline.Token)
                .WaitAsync(order.Deadline + s_grace, over).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // Which of the token's listeners runs first is not certain: the driver must hear of it before its own token is disposed of.
            await deadline.CancelAsync().ConfigureAwait(false);
            RuntimeLog.FenceCancelled(logger, order.Operation.Value, order.Attempt, order.Target);
            return;
        }
        catch (Exception e)
        {
            bool late = e is TimeoutException || deadline.IsCancellationRequested;
            outcome = new AttemptOutcome(
                Succeeded: false,
                Evidence.None,
                late ? AttemptFailures.TimedOut : AttemptFailures.PlugInFault,
                // Without the message: the ledger keeps it and all may read it, and nobody vouches for what a stranger's exception quotes.
                late ? $"the agent gave no result within {order.Deadline.TotalSeconds:0.###} s" : $"the agent failed with an unexpected {e.GetType().Name}. Report it to its author.",
                Device: "",
                Stopwatch.GetElapsedTime(start));
        }

        RuntimeLog.FenceEnded(
            logger,
            order.Operation.Value,
            order.Attempt,
            order.Target,
            Describe(outcome),
            outcome.Detail);
        finished(order, outcome);
    }

    private static string Describe(AttemptOutcome outcome) =>
        !outcome.Succeeded ? $"failed ({outcome.Failure})"
        : outcome.Evidence == Evidence.None ? "succeeded"
        : $"succeeded ({Words.Of(outcome.Evidence)})";

    private readonly record struct RunKey(OperationId Operation, uint Attempt, ulong Question = 0);

    private sealed record Run(Task Task, CancellationTokenSource Over);
}
