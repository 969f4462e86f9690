using System.Diagnostics;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Microsoft.Extensions.Logging;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Carries a committed fence attempt to the devices and what they observed back to the ledger. The ledger's words for failures are stable: clients
/// and the advice for operators depend on them.
/// </summary>
internal sealed partial class FenceDriver(FenceEngine engine, FenceMeters meters, ILogger log) : IFenceDriver
{
    /// <summary>The category of its log lines, as released: operators filter by it.</summary>
    public const string LogCategory = "Cluster.Api.Server.Fencing.FenceDriver";

    private NodeRuntime? _runtime;
    private Func<OperationId, CancellationToken, Task<bool>>? _mayStillRun;
    private Func<CancellationToken, Task<FencingView>>? _readFencing;

    /// <summary>The cluster's name, for traces.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>From now on the ledger is asked of what an operation has observed, and how devices are set. Before the first order.</summary>
    public void Follow(NodeRuntime runtime, NodeId self)
    {
        _runtime = runtime;
        engine.Follow(runtime);
        Follow(
            (operation, cancellation) => runtime.ReadAsync((node, _) => LedgerWords.MayStillRun(node.State, operation), cancellation),
            cancellation => runtime.ReadAsync((node, _) => engine.Read(node, node.State, self), cancellation));
    }

    internal void Follow(Func<OperationId, CancellationToken, Task<bool>> mayStillRun, Func<CancellationToken, Task<FencingView>>? readFencing = null) =>
        (_mayStillRun, _readFencing) = (mayStillRun, readFencing);

    /// <inheritdoc/>
    public async Task<Membership.AttemptOutcome> ExecuteAsync(FenceOrder order, CancellationToken cancellation)
    {
        if (_readFencing is { } read)
        {
            // The order may follow at once on a change of its devices, and the outlet that was a machine's until then may be another one's now.
            engine.Know(await read(cancellation).ConfigureAwait(false));
        }

        FenceAction action = order.Action == AttemptAction.SwitchOn ? FenceAction.On : FenceAction.Off;
        var attempt = new FenceAttempt(order.Target, order.Level, action, engine.DeadlineOf(order))
        {
            Devices = order.Devices,
            SelfFencing = Of(order.Guard),
            Operation = order.Operation.Value,
            SkipsDelay = order.Sign is not null || order.IsInTurn,
            HeardCrash = engine.HeardCrash(order),
            IsAfterCut = action == FenceAction.On && (_mayStillRun is not { } ask || await ask(order.Operation, cancellation).ConfigureAwait(false)),
        };
        string devices = string.Join(", ", engine.DevicesOf(attempt));
        string word = Words.Of(order.Action);
        LogStart(log, order.Operation.Value, order.Attempt, order.Target, word, devices);
        using Activity? span = OperationTrace.Begin(Cluster, order.Operation.Value, $"attempt {order.Attempt}: {action} {order.Target}");
        span?.SetTag("cluster.node", order.Target);
        long started = Stopwatch.GetTimestamp();
        TrustCheck? trust = action == FenceAction.Off && _runtime is { } runtime ? new TrustCheck(runtime, order) : null;
        if (trust is not null && order.IsInTurn)
        {
            attempt = attempt with { MayOrder = () => trust.MayOrderAsync(TimeSpan.Zero, cancellation) };
        }

        (FenceResult result, IReadOnlyList<DeviceUse> uses) = await engine.ExecuteAsync(attempt, trust, cancellation).ConfigureAwait(false);
        TimeSpan took = Stopwatch.GetElapsedTime(started);
        meters.Attempted(action, result, took);
        span?.SetStatus(result.Succeeded ? ActivityStatusCode.Ok : ActivityStatusCode.Error, result.Succeeded ? null : Word(result.Failure));
        if (result.Succeeded)
        {
            LogSuccess(log, order.Operation.Value, order.Attempt, order.Target, word, took.TotalMilliseconds, result.Detail);
        }
        else
        {
            LogFailure(log, order.Operation.Value, order.Attempt, order.Target, word, Word(result.Failure), result.Detail);
        }

        return new Membership.AttemptOutcome(
            result.Succeeded, Of(result.Evidence), result.Succeeded ? "" : Word(result.Failure), result.Detail, devices, took)
        {
            Uses = uses,
            IsUnread = action == FenceAction.On && result is { Succeeded: true, Power: not PowerState.On },
        };
    }

    internal static SelfFencing? Of(TargetGuard? guard) => guard is null
        ? null
        : new SelfFencing(guard.Life.Value, guard.SelfFencing, guard.LeaseBound, guard.ClockRateBound)
        {
            LeaseExpiredFor = guard.LeaseExpiredFor,
        };

    /// <inheritdoc/>
    /// <remarks>The engine may lag behind a change of a device. The core then discards the answer by its version.</remarks>
    public Task<IReadOnlyList<DeviceAnswer>> AskAsync(PowerQuestion question, CancellationToken cancellation) =>
        engine.AskAsync(question, cancellation);

    internal static Evidence Of(FenceEvidence evidence) => evidence switch
    {
        FenceEvidence.ObservedOff => Evidence.ObservedOff,
        FenceEvidence.FabricCut => Evidence.FabricCut,
        FenceEvidence.SelfFenced => Evidence.SelfFenced,
        _ => Evidence.None,
    };

    internal static FenceFailure FailureOf(Distrust distrust) =>
        distrust.Failure == AttemptFailures.OffWhileRunning ? FenceFailure.OffWhileRunning : FenceFailure.Unproven;

    internal static string Word(FenceFailure failure) => failure switch
    {
        FenceFailure.Unreachable => "unreachable",
        FenceFailure.Authentication => "authentication",
        FenceFailure.Privilege => "privilege",
        FenceFailure.StillOn => "still-on",
        FenceFailure.TimedOut => "timed-out",
        FenceFailure.Configuration => "configuration",
        FenceFailure.NeedsHuman => "needs-human",
        FenceFailure.WrongTarget => "wrong-target",
        FenceFailure.Unbound => "unbound",
        FenceFailure.OnlyCutsOff => "only-cuts-off",
        FenceFailure.NotEnforced => AttemptFailures.NotEnforced,
        FenceFailure.Unproven => AttemptFailures.Unproven,
        FenceFailure.OffWhileRunning => AttemptFailures.OffWhileRunning,
        FenceFailure.PlugInFault => AttemptFailures.PlugInFault,
        _ => "device",
    };

    [LoggerMessage(5201, LogLevel.Information, "fence operation {Operation}, attempt {Attempt}: switching {Action} {Target} with {Devices}")]
    private static partial void LogStart(ILogger log, ulong operation, uint attempt, string target, string action, string devices);

    [LoggerMessage(5202, LogLevel.Information, "fence operation {Operation}, attempt {Attempt}: switching {Action} {Target} succeeded in {Ms:0} ms: {Detail}")]
    private static partial void LogSuccess(
        ILogger log, ulong operation, uint attempt, string target, string action, double ms, string detail);

    [LoggerMessage(5203, LogLevel.Error, "fence operation {Operation}, attempt {Attempt}: switching {Action} {Target} failed ({Failure}): {Detail}")]
    private static partial void LogFailure(
        ILogger log, ulong operation, uint attempt, string target, string action, string failure, string detail);
}
