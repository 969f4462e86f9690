using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Planning.Supervision;

/// <summary>
/// A service's failures on this node. A node that has given up stays out, also after a reboot, until the next round or until the
/// service has run well elsewhere. So a service that fails everywhere does not circle.
/// </summary>
internal sealed class ServiceFailures(SupervisorMutations mutations)
{
    private const int MaxDetail = 300;

    private static readonly TimeSpan s_forgottenAfter = TimeSpan.FromMinutes(10);

    private ulong _round;
    private MonotonicTime _now;
    private MonotonicTime _failedAt;
    private MonotonicTime? _wellSince;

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

    /// <summary>Takes over what a former supervisor has reported, and forgets what no longer counts.</summary>
    public void Follow(ServiceDefinition definition, ServiceCondition? reported, MonotonicTime now)
    {
        _now = now;
        if (_round == 0 && reported is not null)
        {
            (FailedRound, Restarts, Problem, _failedAt) = (reported.FailedRound, reported.Restarts, reported.Problem, now);
        }
        else if (_round != definition.Round || now - _failedAt > s_forgottenAfter)
        {
            Restarts = 0;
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

    /// <summary>Lets this node take over again. With failback the service would return unasked to where it has failed.</summary>
    public void Forgive(ServiceDocument service, MonotonicTime now)
    {
        bool isWell = service.State == ServiceState.Running && FailedRound == _round;
        _wellSince = isWell ? _wellSince ?? now : null;
        if (now - _wellSince > s_forgottenAfter && service.Definition.Spec.Failback != true)
        {
            FailedRound = 0;
        }
    }

    /// <param name="definition">The service.</param>
    /// <param name="problem">What has failed.</param>
    /// <param name="isFinal">Whether a restart on this node is useless.</param>
    public void Add(ServiceDefinition definition, string problem, bool isFinal)
    {
        (Problem, _failedAt) = (problem, _now);
        if (isFinal || Restarts >= definition.Spec.Restarts)
        {
            FailedRound = definition.Round;
        }
        else
        {
            Restarts++;
        }
    }
}
