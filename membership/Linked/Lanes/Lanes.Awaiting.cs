using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Cluster.Threading;

/// <content>Awaits that continue in a lane wherever <c>ConfigureAwait(false)</c> would go to the pool.</content>
[SuppressMessage("Reliability", "CA2012", Justification = "Each ValueTask is consumed once, by its awaiter.")]
internal static partial class Lanes
{
    public static Awaiter On(this Task task, Lane lane) => new(task, lane, throws: true);

    public static Awaiter<T> On<T>(this Task<T> task, Lane lane) => new(new ValueTask<T>(task), lane);

    /// <summary>For the result of an async method. That of a channel, an iterator or a timer needs <c>PostedTo</c>.</summary>
    public static Awaiter On(this ValueTask task, Lane lane) => task.AsTask().On(lane);

    /// <inheritdoc cref="On(ValueTask, Lane)"/>
    public static Awaiter<T> On<T>(this ValueTask<T> task, Lane lane) =>
        new(task.IsCompletedSuccessfully ? task : new ValueTask<T>(task.AsTask()), lane);

    /// <summary>Waits for the task's end, whatever its outcome.</summary>
    public static Awaiter EndOn(this Task task, Lane lane) => new(task, lane, throws: false);

    /// <summary>Unless it has completed already, continues in the lane and never on the thread that completes it.</summary>
    public static PostedAwaiter<T> PostedTo<T>(this ValueTask<T> task, Lane lane) => new(task, lane);

    /// <summary>As <see cref="Task.WaitAsync(TimeSpan, CancellationToken)"/>. Null is no timeout.</summary>
    public static Task Within(this Task task, Lane lane, TimeSpan? timeout, CancellationToken cancellation = default) =>
        Relay(task, lane).Unwrap().WaitAsync(timeout ?? Timeout.InfiniteTimeSpan, lane.Time, cancellation);

    /// <inheritdoc cref="Within(Task, Lane, TimeSpan?, CancellationToken)"/>
    public static Task<T> Within<T>(this Task<T> task, Lane lane, TimeSpan? timeout, CancellationToken cancellation = default) =>
        Relay(task, lane).Unwrap().WaitAsync(timeout ?? Timeout.InfiniteTimeSpan, lane.Time, cancellation);

    // The framework's combinators go to the pool after a task that runs its continuations asynchronously. The relay does not.
    private static Task<TTask> Relay<TTask>(TTask task, Lane lane)
        where TTask : Task => task.IsCompleted
            ? Task.FromResult(task)
            : task.ContinueWith(static ended => (TTask)ended, CancellationToken.None, Inline, lane);

    private const TaskContinuationOptions Inline =
        TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.HideScheduler;

    internal readonly struct Awaiter(Task? task, Lane lane, bool throws) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => task is { IsCompleted: true };

        public Awaiter GetAwaiter() => this;

        public void GetResult()
        {
            if (throws)
            {
                task!.GetAwaiter().GetResult();
            }
            else
            {
                _ = task?.Exception;
            }
        }

        public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation)
        {
            if (task is null)
            {
                lane.Queue(continuation);
            }
            else
            {
                _ = task.ContinueWith(static (_, next) => ((Action)next!)(), continuation, CancellationToken.None, Inline, lane);
            }
        }
    }

    /// <param name="task">Has its result, or is backed by a task.</param>
    /// <param name="lane">Where to continue.</param>
    internal readonly struct Awaiter<T>(ValueTask<T> task, Lane lane) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted;

        public Awaiter<T> GetAwaiter() => this;

        public T GetResult() => task.Result;

        public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation) => task.AsTask().EndOn(lane).UnsafeOnCompleted(continuation);
    }

    internal readonly struct PostedAwaiter<T>(ValueTask<T> task, Lane lane) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => task.IsCompleted;

        public PostedAwaiter<T> GetAwaiter() => this;

        public T GetResult() => task.Result;

        public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

        public void UnsafeOnCompleted(Action continuation)
        {
            SynchronizationContext? own = SynchronizationContext.Current;
            SynchronizationContext.SetSynchronizationContext(lane.Context);
            try
            {
                task.GetAwaiter().UnsafeOnCompleted(continuation);
            }
            finally
            {
                SynchronizationContext.SetSynchronizationContext(own);
            }
        }
    }
}
