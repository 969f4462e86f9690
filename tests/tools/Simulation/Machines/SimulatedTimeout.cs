using Cluster.Consensus;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>
/// The timeout of one armed watchdog, which the product's own tuner changes. It must never exceed the committed promise (S3),
/// and must come to cover the tolerance (L5).
/// </summary>
internal sealed class SimulatedTimeout(World world, WatchdogPlan plan)
{
    private readonly TimeoutTuner _tuner = new(plan.Timeout, followsTolerance: true, plan.Timeout)
    {
        Mutations = world.Mutant.Petting,
    };

    private TimeSpan? _decided;

    public TimeSpan Value { get; private set; } = plan.Timeout;

    /// <summary>Does what the daemon does beside its petting thread.</summary>
    public void Follow(Daemon daemon)
    {
        MonotonicTime now = daemon.Machine.Clock.Now;
        if (daemon.Paused || daemon.Core.OutageToSurvive(now) is not { } outage)
        {
            return;
        }

        TimeSpan covered = _tuner.Plan(outage);
        if (covered < Value)
        {
            throw new ViolationException("S3", $"the watchdog of {daemon.Machine.Name} has {Value}, but it promises {covered}");
        }

        if (daemon.Core.ExtendGuard(_tuner.GuardFor(covered, outage)))
        {
            _tuner.Promised(covered);
        }

        if (!_tuner.IsChanging && Value < outage)
        {
            throw new ViolationException("L5", $"the watchdog of {daemon.Machine.Name} stays at {Value}, within the tolerance");
        }
    }

    public void Decide(PetVerdict verdict) => _decided = _tuner.Decide(verdict);

    /// <summary>The decision is carried out, perhaps much later.</summary>
    public void Pet(Daemon daemon)
    {
        RequirePromise(daemon);
        if (_decided is not { } timeout)
        {
            _tuner.Petted(Value);
            return;
        }

        Value = timeout;
        _tuner.Asked(timeout, timeout, isAccepted: true);
        world.Trace.Line(daemon.Machine.Number, $"the watchdog's timeout is {timeout.TotalMilliseconds:F0} ms");
        RequirePromise(daemon);
    }

    private void RequirePromise(Daemon daemon)
    {
        if (Value > plan.Timeout && daemon.Core.State.FindNode(daemon.Machine.Id) is NodeRecord own
            && own.SelfFencing < SelfFencingTime.Guard(Value))
        {
            throw new ViolationException("S3", $"the watchdog of {own.Name} has {Value}, but it has promised {own.SelfFencing}");
        }
    }
}
