using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// A service's failures on this node. A node that has given up stays out, also after a reboot, until the next round or until the
/// service has run well elsewhere. While no other node is left, it makes single tries, with a growing pause between them.
/// </summary>
internal sealed class ServiceFailures(SupervisorMutations mutations)
{
    private const int MaxDetail = 300;

    private static readonly TimeSpan s_forgottenAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_outageOverAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_firstPause = TimeSpan.FromSeconds(10);

    private ulong _round;
    private MonotonicTime _now;
    private MonotonicTime _failedAt;
    private MonotonicTime? _wellSince;
    private int _failedTries;
    private bool _hasTryFailed;
    private bool _hasSeenOutage;

    /// <summary>From when a try is due until the service has passed its checks, or is released.</summary>
    public bool IsTrying { get; private set; }

    public bool StaysOut => FailedRound == _round && (!IsTrying || _hasTryFailed);

    public ulong FailedRound { get; private set; }

    public int Restarts { get; private set; }

    /// <summary>What a start has lacked, such as a link or a disk just after a boot, may yet come.</summary>
    public TimeSpan StartPause => TimeSpan.FromSeconds(1 << Math.Min(Restarts, 5));

    public string? Problem { get => Obstacle ?? field; private set; }

    /// <summary>What a stop waits for. It is no failure: once it has gone, this node may run the service again.</summary>
    public string? Obstacle { get; set; }

    public static string Describe(ResourceOrder order, ResourceResult result, bool isStopping)
    {
        string action = order.Action switch
        {
            ResourceAction.Start => "start",
            ResourceAction.Stop => "stop",
            _ => isStopping ? "check after the stop" : "check",
        };
        string outcome = result.Outcome switch
        {
            _ when result.Leftover is not null => "found a leftover",
            ResourceOutcome.Success => "found it running",
            ResourceOutcome.NotRunning => "found it not running",
            ResourceOutcome.TimedOut => "timed out",
            _ => "failed",
        };
        string reason = result.Leftover ?? result.Detail;
        string detail = reason.Length == 0 ? "" : ": " + string.Concat(reason.Take(MaxDetail));
        return $"the {action} of {order.Resource.Name} {outcome}{detail}";
    }

    /// <summary>Whether a text of <see cref="Describe"/> is about a stop.</summary>
    public static bool IsOfStop(string problem) => problem.StartsWith("the stop of ", StringComparison.Ordinal)
        || problem.StartsWith("the check after the stop of ", StringComparison.Ordinal);

    /// <summary>Takes over what a former supervisor has reported, and forgets what no longer counts.</summary>
    public void Follow(ServiceDefinition definition, ServiceCondition? reported, MonotonicTime now)
    {
        _now = now;
        if (_round == 0 && reported is not null)
        {
            (FailedRound, Restarts, Problem, _failedAt) = (reported.FailedRound, reported.Restarts, reported.Problem, now);
            (IsTrying, _hasTryFailed) = (reported.Retrying == true, reported.Phase != ServicePhase.Running);
        }
        else if (_round != definition.Round || now - _failedAt > s_forgottenAfter)
        {
            (Restarts, _failedTries) = (0, 0);
        }

        _round = definition.Round;
        if (Mutants.IsOn(mutations, SupervisorMutations.ForgetServiceFailure) && reported?.Phase == ServicePhase.Stopped)
        {
            FailedRound = 0;
        }

        if (Restarts == 0 && FailedRound != _round && reported?.Phase != ServicePhase.Blocked)
        {
            Problem = null;
        }
    }

    /// <summary>
    /// Lets this node take over again. With failback the service would return unasked to where it has failed, so that needs a
    /// reason: the fault was one of all nodes and has ended, or this node has what the holder lacks.
    /// </summary>
    public void Forgive(ServiceDocument service, bool meetsConditions)
    {
        ServiceSpec spec = service.Definition.Spec;
        _hasSeenOutage = FailedRound == _round && (_hasSeenOutage || service.State == ServiceState.Failed);
        bool isWell = service.State == ServiceState.Running && FailedRound == _round;
        _wellSince = isWell ? _wellSince ?? _now : null;
        bool isNeeded = isWell && meetsConditions
            && ServicePlacement.ReportOf(service, service.Node!)?.Condition.UnmetSince is not null;
        ForgiveIf((_now - _wellSince > s_forgottenAfter && spec.Failback != true)
            || (_now - _wellSince > s_outageOverAfter && spec.Retry != false && (_hasSeenOutage || isNeeded)));
    }

    public void ForgiveIf(bool isForgiven) => (FailedRound, Restarts) = isForgiven ? (0, 0) : (FailedRound, Restarts);

    /// <summary>On a node that does not hold the service: decides whether a try is due.</summary>
    public void ConsiderTry(ServiceDocument service, bool isAble)
    {
        TimeSpan pause = s_firstPause * (1 << Math.Min(_failedTries, 2));
        if (Mutants.IsOn(mutations, SupervisorMutations.RetryWithoutPause))
        {
            pause = TimeSpan.Zero;
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.NeverRetry))
        {
            isAble = false;
        }

        _hasTryFailed = false;
        IsTrying = isAble && FailedRound == _round && _now >= _failedAt + pause
            && service is { State: ServiceState.Failed, Node: null, Definition.Spec.Retry: not false };
    }

    /// <summary>On the holder: ends a try that has succeeded, or that a new round has made an ordinary start.</summary>
    public void FollowTry(bool hasPassedChecks)
    {
        ForgiveIf(IsTrying && !_hasTryFailed && hasPassedChecks);
        IsTrying &= FailedRound == _round;
    }

    /// <param name="definition">The service.</param>
    /// <param name="problem">What has failed.</param>
    /// <param name="isFinal">Whether a restart on this node is useless.</param>
    public void Add(ServiceDefinition definition, string problem, bool isFinal)
    {
        (Problem, _failedAt) = (problem, _now);
        _failedTries += IsTrying && !_hasTryFailed ? 1 : 0;
        _hasTryFailed = IsTrying;
        if (isFinal || FailedRound == definition.Round || Restarts >= definition.Spec.Restarts)
        {
            FailedRound = definition.Round;
        }
        else
        {
            Restarts++;
        }
    }
}
